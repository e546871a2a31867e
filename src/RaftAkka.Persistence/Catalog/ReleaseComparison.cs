namespace RaftAkka.Persistence.Catalog;

/// <summary>Combines the comparisons of a release's parts.</summary>
internal static class ReleaseComparison
{
    /// <returns>All entries, and the conflicts that no operator has accepted.</returns>
    public static async Task<Comparison> CompareAsync(
        IEnumerable<ICatalogPart> parts, CatalogContent catalog, CancellationToken token)
    {
        var all = new List<Comparison>();
        foreach (var part in parts) all.Add(await part.CompareAsync(catalog, token).ConfigureAwait(false));

        var conflicts = all.SelectMany(one => one.Conflicts).DistinctBy(one => one.Subject);
        return new Comparison(
            [.. conflicts.Where(one => !one.IsAcceptedIn(catalog))], [.. all.SelectMany(one => one.Entries)]);
    }

    /// <param name="subject">Such as "This release".</param>
    /// <param name="conflicts">One or more.</param>
    public static string RefusalOf(string subject, IEnumerable<Conflict> conflicts) =>
        $"{subject} does not run, because it would hide stored data or change its meaning. "
        + $"Nothing was changed. {string.Join(' ', conflicts)}";
}
