namespace RaftAkka.Persistence.Catalog;

/// <summary>One subject of a release that the catalog knows, such as its aggregates.</summary>
internal interface ICatalogPart
{
    /// <summary>Compares the release with what earlier ones have recorded. It stores nothing.</summary>
    Task<Comparison> CompareAsync(CatalogContent catalog, CancellationToken token);
}

/// <summary>The result of <see cref="ICatalogPart.CompareAsync"/>.</summary>
/// <param name="Conflicts">The reasons to refuse the release, accepted or not.</param>
/// <param name="Entries">What the catalog lacks of this release. It gets them if the release may run.</param>
internal sealed record Comparison(IReadOnlyList<Conflict> Conflicts, IReadOnlyList<CatalogEntry> Entries);
