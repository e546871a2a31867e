namespace RaftAkka.Persistence.Catalog;

/// <summary>One part of a release that the catalog records, such as its aggregates.</summary>
internal interface ICatalogPart
{
    /// <summary>Compares the release with what earlier ones have recorded. It stores nothing.</summary>
    Task<Comparison> CompareAsync(CatalogContent catalog, CancellationToken token);
}

/// <summary>The result of <see cref="ICatalogPart.CompareAsync"/>.</summary>
/// <param name="Conflicts">The reasons to refuse the release, accepted or not.</param>
/// <param name="Entries">
/// The entries of this release that the catalog lacks. They are stored if the release may run.
/// </param>
internal sealed record Comparison(IReadOnlyList<Conflict> Conflicts, IReadOnlyList<CatalogEntry> Entries);
