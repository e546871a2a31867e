using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Shapes;

namespace RaftAkka.Persistence.Catalog;

/// <summary>
/// Looks for a stored value that a changed class would read differently. Comparing only shapes would also
/// refuse a release because of erased events, or because of a part that no event contains.
/// </summary>
internal sealed class WitnessSearch(JournalClient journal)
{
    // Caches the results, because a refused instance keeps repeating the comparison, and a search may read
    // the whole journal.
    private readonly Dictionary<(StoredType, string Subject), string?> _results = [];

    /// <param name="catalog">Says where the values of the class begin.</param>
    /// <param name="stored">The class.</param>
    /// <param name="risk">Its change.</param>
    /// <param name="ran">The class's earlier shapes. The latest release's shape comes last.</param>
    /// <param name="token">Ends the search.</param>
    /// <returns>
    /// A sentence that names an affected value; empty if the risk needs no example; null if no value is
    /// affected.
    /// </returns>
    public async Task<string?> FindAsync(
        CatalogContent catalog, StoredType stored, ShapeRisk risk, List<ClassShape> ran,
        CancellationToken token)
    {
        if (!risk.NeedsWitness) return "";
        if (_results.TryGetValue((stored, risk.Subject), out var known)) return known;

        return _results[(stored, risk.Subject)] =
            await FindEventAsync(catalog, stored, risk, ran, token).ConfigureAwait(false)
            ?? await FindMessageAsync(catalog, stored, risk, ran[^1], token).ConfigureAwait(false);
    }

    private async Task<string?> FindEventAsync(
        CatalogContent catalog, StoredType stored, ShapeRisk risk, List<ClassShape> ran,
        CancellationToken token)
    {
        if (catalog.FindEvents(stored) is not { After: { } after } first) return null;

        var through = ran.Exists(risk.MayAffect) ? catalog.LastOffset
            : first.IsUnlisted ? catalog.UnlistedThrough
            : 0;
        await foreach (var next in journal.ReadEventValuesAsync(after, through, token).ConfigureAwait(false))
            if (next.Type == stored && risk.Affects(next.Payload.Span))
                return $"The first such event has the offset {next.Offset}.";

        return null;
    }

    // Only the latest shape matters: messages are pending only briefly, but the previous release keeps
    // sending them until the rollout ends.
    private async Task<string?> FindMessageAsync(
        CatalogContent catalog, StoredType stored, ShapeRisk risk, ClassShape latest, CancellationToken token)
    {
        if (!catalog.HasMessages(stored)) return null;
        if (risk.MayAffect(latest)) return "The release before this one sends such messages.";

        await foreach (var next in journal.ReadMessageValuesAsync(token).ConfigureAwait(false))
            if (next.Type == stored && risk.Affects(next.Payload.Span))
                return "Such a message or reminder is pending.";

        return null;
    }
}
