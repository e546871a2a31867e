using RaftAkka.Persistence.Formats;

namespace RaftAkka.Persistence.Catalog;

/// <summary>Creates the empty catalog, and so raises the state to feature level 7.</summary>
internal sealed record AdoptCatalog : JournalCommand;

/// <summary>Puts entries into the catalog: all, or none.</summary>
/// <param name="Entries">One or more <see cref="CatalogEntry"/>s.</param>
internal sealed record ChangeCatalog(ReadOnlyMemory<byte> Entries) : JournalCommand
{
    /// <summary>The revision that the catalog must have; null for any.</summary>
    public long? Revision { get; init; }

    /// <summary>Whether an entry that exists stays as it is.</summary>
    public bool KeepsExisting { get; init; }

    /// <summary>Whether the entries are imported, and keep their revisions and offsets.</summary>
    public bool IsImport { get; init; }

    /// <summary>
    /// Whether all other entries go. A release that has run on an import's empty target has not been compared
    /// with the imported catalog, so it must not count as one that has run.
    /// </summary>
    public bool Clears { get; init; }
}

/// <summary>The catalog has another revision than the command names.</summary>
internal sealed record CatalogChanged : JournalRefusal;

/// <summary>Reads the entries after a name. The answer is null while the journal has no catalog.</summary>
internal sealed record ReadCatalog(ReadOnlyMemory<byte> After) : JournalQuery<CatalogPage?>;

/// <summary>The answer to <see cref="ReadCatalog"/>.</summary>
/// <param name="Head">What the catalog has beside its entries.</param>
/// <param name="LastOffset">The offset of the journal's last event.</param>
/// <param name="IsLast">Whether no entry follows.</param>
/// <param name="Entries">In the order of their names' bytes.</param>
internal sealed record CatalogPage(
    CatalogHead Head, long LastOffset, bool IsLast, IReadOnlyList<CatalogEntry> Entries);

/// <summary>What the catalog has beside its entries.</summary>
/// <param name="Revision">The number of commands that have changed it.</param>
/// <param name="UnlistedThrough">
/// Up to this offset, the events are older than the catalog or imported, so their writers have not listed
/// their classes.
/// </param>
internal readonly record struct CatalogHead(long Revision, long UnlistedThrough);
