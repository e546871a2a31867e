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
    /// <exception cref="HoldLostException">The caller has lost its place.</exception>
    /// <exception cref="Client.RaftClientException">The cluster did not answer in time, or refused.</exception>
    public Task<Hold> ArriveAsync(CancellationToken cancellationToken = default) =>
        _store.WithLeaseAsync(_arrivals, WaitForGroupAsync, cancellationToken);

    private async Task<Hold> WaitForGroupAsync(KeptLease lease, CancellationToken stop)
    {
        var hold = await _store.EnterAsync(_arrivals, "", lease, stop).ConfigureAwait(false);
        while (true)
        {
            var gate = await _store.ReadAsync(hold, new RangeQuery(_passedKey), stop).ConfigureAwait(false);
            var passed = long.TryParse(gate.Entry?.ValueText, NumberStyles.None, CultureInfo.InvariantCulture, out var token) ? token : 0;
            if (hold.Token <= passed) return hold;

            var next = new RangeQuery(KeyRange.Prefix(_arrivals))
            {
                MinCreateRevision = passed + 1, SortBy = RangeSort.CreateRevision, Limit = _parties,
            };
            var group = (await _store.ReadAsync(hold, next, stop).ConfigureAwait(false)).Entries;
            if (group.Count < _parties)
                await _store.WaitForChangeAsync(_passedKey, gate.Revision, ChangeKind.Put, stop).ConfigureAwait(false);
            else
                await _store.Client.CompareAndSwapAsync(
                    _passedKey, gate.Entry?.ValueText, group[^1].CreateRevision.ToString(CultureInfo.InvariantCulture),
                    cancellationToken: stop).ConfigureAwait(false);
        }
    }
}
