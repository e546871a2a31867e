using RaftAkka.Persistence.Formats;

namespace RaftAkka.Persistence.Catalog;

/// <summary>Creates the empty catalog, and so raises the state to feature level 7.</summary>
internal sealed record AdoptCatalog : JournalCommand;

/// <summary>Puts entries into the catalog atomically.</summary>
/// <param name="Entries">One or more <see cref="CatalogEntry"/>s.</param>
internal sealed record ChangeCatalog(ReadOnlyMemory<byte> Entries) : JournalCommand
{
    /// <summary>The expected revision of the catalog; null to skip the check.</summary>
    public long? Revision { get; init; }

    /// <summary>Whether existing entries are kept instead of overwritten.</summary>
    public bool KeepsExisting { get; init; }

    /// <summary>Whether the entries are imported, and keep their revisions and offsets.</summary>
    public bool IsImport { get; init; }

    /// <summary>
    /// Whether all other entries are deleted. A release that ran on an import's empty target was never
    /// compared with the imported catalog, so its entries must not remain.
    /// </summary>
    public bool Clears { get; init; }
}

/// <summary>The catalog's revision differs from the one that the command expects.</summary>
internal sealed record CatalogChanged : JournalRefusal;

/// <summary>Reads the entries after a name. The answer is null while the journal has no catalog.</summary>
internal sealed record ReadCatalog(ReadOnlyMemory<byte> After) : JournalQuery<CatalogPage?>;

/// <summary>The answer to <see cref="ReadCatalog"/>.</summary>
/// <param name="Head">The catalog's header.</param>
/// <param name="LastOffset">The offset of the journal's last event.</param>
/// <param name="IsLast">Whether no entry follows.</param>
/// <param name="Entries">In the order of their names' bytes.</param>
internal sealed record CatalogPage(
    CatalogHead Head, long LastOffset, bool IsLast, IReadOnlyList<CatalogEntry> Entries);

/// <summary>The catalog's header: everything but its entries.</summary>
/// <param name="Revision">The number of commands that have changed it.</param>
/// <param name="UnlistedThrough">
/// The events up to this offset predate the catalog or were imported, so their writers have not recorded the
/// event classes in the catalog.
/// </param>
internal readonly record struct CatalogHead(long Revision, long UnlistedThrough);
