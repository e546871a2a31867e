using System.Globalization;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Shapes;
using RaftAkka.Typed;

namespace RaftAkka.Persistence.Catalog;

/// <summary>Where the events of a class begin.</summary>
/// <param name="After">An offset before the first event; null to use the entry's own offset.</param>
/// <param name="IsUnlisted">
/// Whether some events are older than the catalog, so their shape is unknown.
/// </param>
internal sealed record FirstEvents(long? After, bool IsUnlisted = false);

/// <summary>The catalog's entries about stored classes. Their names and values are a stored format.</summary>
/// <remarks>
/// <code>
/// event/SERIALIZER/NAME        the class has been stored as an event   (FirstEvents)
/// message/SERIALIZER/NAME      the class has been stored as a message or a reminder
/// shape/SERIALIZER/NAME/HASH   a release has run with this shape of it (ClassShape)
/// </code>
/// </remarks>
internal static class ClassEntries
{
    /// <summary>
    /// Only classes written by typed values or Akka's JSON are listed. Other serializers have their own
    /// compatibility rules, and may put data into their manifests.
    /// </summary>
    public static bool IsListable(StoredType stored) =>
        stored is { Serializer: TypedValueSerializer.Id or StoredType.Json, Name: not "" };

    public static CatalogEntry OfEvent(StoredType stored, FirstEvents first) =>
        CatalogValues.EntryOf(NameOf("event", stored), first);

    public static CatalogEntry OfMessage(StoredType stored) =>
        new(NameOf("message", stored), "{}"u8.ToArray());

    public static CatalogEntry OfShape(StoredType stored, ClassShape shape) =>
        CatalogValues.EntryOf($"{NameOf("shape", stored)}/{shape.Hash}", shape);

    /// <summary>The classes that have been stored as events or as messages.</summary>
    public static IEnumerable<StoredType> StoredClasses(this CatalogContent catalog) =>
        catalog.Under("event/").Concat(catalog.Under("message/")).Select(one => ClassOf(one.Name)).Distinct();

    /// <summary>The entries of each class's shapes. The latest release's shape comes last.</summary>
    public static ILookup<StoredType, CatalogEntry> Shapes(this CatalogContent catalog) =>
        catalog.Under("shape/").ToLookup(one => ClassOf(one.Name[..one.Name.LastIndexOf('/')]));

    /// <returns>
    /// Null if no event of the class has been stored. Otherwise the result always has an offset.
    /// </returns>
    public static FirstEvents? FindEvents(this CatalogContent catalog, StoredType stored) =>
        catalog.Find(NameOf("event", stored)) is { } entry && entry.As<FirstEvents>() is var first
            ? first with { After = first.After ?? entry.Offset }
            : null;

    public static bool HasMessages(this CatalogContent catalog, StoredType stored) =>
        catalog.Find(NameOf("message", stored)) is not null;

    private static string NameOf(string kind, StoredType stored) =>
        string.Create(CultureInfo.InvariantCulture, $"{kind}/{stored.Serializer}/{stored.Name}");

    private static StoredType ClassOf(string name)
    {
        var parts = name.Split('/', 3);
        return new StoredType(int.Parse(parts[1], CultureInfo.InvariantCulture), parts[2]);
    }
}
