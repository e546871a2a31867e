using System.Text;
using System.Text.Json.Serialization;
using RaftAkka.Persistence.Calls;

namespace RaftAkka.Persistence.Catalog;

/// <summary>
/// The value of the entry <c>reader/KIND/NAME/HASH</c>, which is a stored format. The hash covers the first
/// two members, and <see cref="Ids"/>.
/// </summary>
/// <param name="System">The name of the actor system.</param>
/// <param name="Listed">
/// The stored names of the reader's event types and their subclasses; empty if it handles all types.
/// </param>
/// <param name="Converted">
/// The other stored classes that the reader handles, such as through the upcaster.
/// </param>
internal sealed record ReaderEntry(string System, StoredType[] Listed, StoredType[] Converted)
{
    /// <summary>The ids that a projection reads; null for all.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IdFilter? Ids { get; init; }

    /// <summary>
    /// The unlisted classes that an upcaster or an adapter has converted to listed ones, in a release with
    /// this list. Unlike <see cref="Converted"/>, they never cause a release to be refused, because the
    /// release that a rollback returns to may lack the conversion.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string[]? Upcast { get; init; }

    /// <summary>The stored names of all classes that the reader handles.</summary>
    [JsonIgnore]
    public IEnumerable<string> Classes =>
        Listed.Concat(Converted).Select(one => one.Name).Concat(Upcast ?? []);

    public static string KeyOf(string kind, string name) => $"{kind} '{name}'";

    public static string PrefixOf(string kind, string name) => $"reader/{kind}/{name}/";

    /// <summary>
    /// Marks a reader as removed, so that its lists do not apply to a new reader with the same name.
    /// </summary>
    public static CatalogEntry RemovalOf(string kind, string name) =>
        new($"removed/{kind}/{name}", "{}"u8.ToArray());

    public static long RemovedAt(CatalogContent catalog, string kind, string name) =>
        catalog.Find(RemovalOf(kind, name).Name)?.Revision ?? 0;

    /// <summary>The entries of a reader since its last removal. The latest comes last.</summary>
    public static IEnumerable<CatalogEntry> ListsOf(CatalogContent catalog, string kind, string name) =>
        catalog.Under(PrefixOf(kind, name)).Where(one => one.Revision > RemovedAt(catalog, kind, name));

    /// <summary>
    /// Whether this entry handles all types while the other lists only some, or reads ids that the other
    /// omits.
    /// </summary>
    public bool IsWiderThan(ReaderEntry other) => (Listed is [] && other.Listed is not [])
        || (other.Ids is { } few
            && (Ids is null || Ids.Prefixes.Any(prefix => !few.Reads(Encoding.UTF8.GetBytes(prefix)))));

    /// <summary>
    /// The conflict raised when a reader would skip a class. Accepting it drops the class from all lists that
    /// are in the catalog at that time.
    /// </summary>
    /// <param name="reader">What <see cref="KeyOf"/> returns.</param>
    /// <param name="stored">The stored name of the class.</param>
    public static Conflict Skipping(string reader, string stored) => new($"{reader} skips {stored}", "");
}
