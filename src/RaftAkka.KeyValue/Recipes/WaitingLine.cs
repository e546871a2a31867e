using System.Globalization;
using RaftAkka.KeyValue.Data;

namespace RaftAkka.KeyValue.Recipes;

/// <summary>Callers add a key each, and are served in the order of the keys' creation.</summary>
/// <param name="store">The store.</param>
/// <param name="prefix">The prefix of the caller's key.</param>
/// <param name="rivals">The prefix of the keys that the caller waits for; null for the same one.</param>
internal sealed class WaitingLine(RecipeStore store, string prefix, string? rivals = null)
{
    private readonly KeyRange _rivals = KeyRange.Prefix(rivals ?? prefix);

    /// <summary>The permits of a semaphore, which are also the value of its keys; null for one holder and any value.</summary>
    public int? Permits { get; init; }

    private int Holders => Permits ?? 1;

    private string Value => Permits?.ToString(CultureInfo.InvariantCulture) ?? "";

    public Task<Hold> AcquireAsync(string? value, CancellationToken cancellationToken) =>
        new Contender(store, prefix, AfterOutage.KeepOrRejoin).RunAsync(
            async waiter =>
            {
                var hold = await waiter.EnterAsync(prefix, value ?? Value).ConfigureAwait(false);
                using var turn = store.Turns.Join(prefix, hold.Token);
                while (await FindBlockersAsync(waiter, hold).ConfigureAwait(false) is var (keys, revision))
                    await turn.WaitAsync(() => store.WaitForChangeAsync(keys, revision, ChangeKind.Delete, waiter.Stop), waiter.Stop)
                        .ConfigureAwait(false);
                return hold;
            },
            cancellationToken);

    public Task<Hold?> TryAcquireAsync(CancellationToken cancellationToken) =>
        new Contender(store, prefix, AfterOutage.Fail).RunAsync(
            async waiter =>
            {
                var hold = await waiter.EnterAsync(prefix, Value).ConfigureAwait(false);
                return await FindBlockersAsync(waiter, hold).ConfigureAwait(false) is null ? hold : null;
            },
            cancellationToken);

    // The keys of which one has to go before the caller's turn; null if it is the caller's turn.
    private async Task<(KeyRange Keys, long Revision)?> FindBlockersAsync(Contender waiter, Hold hold)
    {
        var query = new RangeQuery(_rivals)
        {
            MaxCreateRevision = hold.Token - 1, SortBy = RangeSort.CreateRevision, Descending = true, Limit = Holders,
            KeysOnly = Permits is null,
        };
        var found = await waiter.ReadAsync(hold, query).ConfigureAwait(false);
        var ahead = found.Entries;
        if (Permits is not null && ahead.Count > 0 && ahead[^1].ValueText != Value)
            throw new InvalidOperationException(
                $"The semaphore '{prefix}' is in use with {ahead[^1].ValueText} permits, and this caller expects {Value}. Nothing was "
                + "acquired. Use the same number everywhere, or change it while nobody holds the semaphore.");
        if (ahead.Count < Holders) return null;

        // With one holder, each caller watches only its predecessor, so a release wakes one caller.
        return (Holders == 1 ? KeyRange.Key(ahead[0].Key) : _rivals, found.Revision);
    }
}
