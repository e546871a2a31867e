using RaftAkka.Persistence.Catalog;

namespace RaftAkka.Persistence.Handling;

/// <summary>The classes that the releases of one projection have listed, at one revision.</summary>
/// <param name="catalog">The catalog.</param>
/// <param name="reader">The projection, as this release declares it.</param>
/// <param name="ownEntry">The name of this release's entry.</param>
internal sealed class ReaderLists(CatalogContent catalog, DeclaredReader reader, string ownEntry)
{
    private readonly long _own = catalog.Find(ownEntry)?.Revision ?? 0;

    private readonly ReleaseList[] _all =
    [
        .. from entry in ReaderEntry.ListsOf(catalog, reader.Kind, reader.Name)
           let value = entry.As<ReaderEntry>()
           select new ReleaseList(entry.Revision, value.Ids, value.Listed is [], [.. value.Classes]),
    ];

    public long Revision => catalog.Revision;

    /// <summary>
    /// Whether any release handles a class. A release that lists no event types handles all classes, but it
    /// only counts if it came after this release, or if this release lists none either. Otherwise the first
    /// release to list event types would wait at every event of an unlisted class.
    /// </summary>
    /// <param name="stored">The stored name of the class.</param>
    /// <param name="id">The event's persistence id.</param>
    /// <param name="onlyLater">
    /// Whether to consider only later releases, because this one excludes the event on purpose.
    /// </param>
    public bool Takes(string stored, ReadOnlySpan<byte> id, bool onlyLater)
    {
        foreach (var list in _all)
        {
            var isLater = list.Revision > _own;
            var hasIt = list.IsAll ? isLater || reader.EventTypes is [] : list.Classes.Contains(stored);
            if (hasIt && (isLater || !onlyLater) && list.Ids?.Reads(id) != false
                && list.Revision > (DroppedAt(stored) ?? 0))
                return true;
        }

        return false;
    }

    /// <summary>The revision at which an operator has dropped a class.</summary>
    public long? DroppedAt(string stored) => ReaderEntry.Skipping(reader.Key, stored).AcceptedAt(catalog);

    private sealed record ReleaseList(long Revision, IdFilter? Ids, bool IsAll, HashSet<string> Classes);
}
