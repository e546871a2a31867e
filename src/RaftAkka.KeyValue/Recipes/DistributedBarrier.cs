using System.Globalization;
using RaftAkka.KeyValue.Data;

namespace RaftAkka.KeyValue.Recipes;

/// <summary>
/// Lets callers pass in groups of a fixed size, any number of times. A caller that cancels no longer counts; a dead one counts until its
/// time to live is over. One key, <c>NAME#barrier/passed</c>, remains in the store: it can be deleted once nobody uses the barrier.
/// </summary>
public sealed class DistributedBarrier
{
    private readonly RecipeStore _store;
    private readonly string _arrivals;
    private readonly int _parties;

    // Its value is the token of the last caller that may pass. Counting keys is not enough: a fast caller leaves before a slow one counts.
    private readonly string _passedKey;

    internal DistributedBarrier(RecipeStore store, string prefix, int parties) =>
        (_store, _arrivals, _passedKey, _parties) = (store, $"{prefix}arrived/", $"{prefix}passed", parties);

    /// <summary>Waits until the caller's group is complete, without a time limit. Dispose the result when the work is done.</summary>
    /// <param name="cancellationToken">Ends the wait, and withdraws the caller unless its group is already complete.</param>
    /// <exception cref="HoldLostException">The caller has lost its place, for example while it was cut off.</exception>
    /// <exception cref="Client.RaftClientException">The cluster refused, or did not answer the first request in time.</exception>
    public Task<Hold> ArriveAsync(CancellationToken cancellationToken = default) =>
        new Contender(_store, _arrivals, AfterOutage.KeepPlace).RunAsync(WaitForGroupAsync, cancellationToken);

    private async Task<Hold> WaitForGroupAsync(Contender waiter)
    {
        var hold = await waiter.EnterAsync(_arrivals, "").ConfigureAwait(false);
        while (true)
        {
            var gate = await waiter.ReadAsync(hold, new RangeQuery(_passedKey)).ConfigureAwait(false);
            var passed = long.TryParse(gate.Entry?.ValueText, NumberStyles.None, CultureInfo.InvariantCulture, out var token) ? token : 0;
            if (hold.Token <= passed) return hold;

            var next = new RangeQuery(KeyRange.Prefix(_arrivals))
            {
                MinCreateRevision = passed + 1, SortBy = RangeSort.CreateRevision, Limit = _parties,
            };
            var group = (await waiter.ReadAsync(hold, next).ConfigureAwait(false)).Entries;
            if (group.Count < _parties)
                await _store.WaitForChangeAsync(_passedKey, gate.Revision, ChangeKind.Put, waiter.Stop).ConfigureAwait(false);
            else
                await _store.Client.CompareAndSwapAsync(
                    _passedKey, gate.Entry?.ValueText, group[^1].CreateRevision.ToString(CultureInfo.InvariantCulture),
                    cancellationToken: waiter.Stop).ConfigureAwait(false);
        }
    }
}
