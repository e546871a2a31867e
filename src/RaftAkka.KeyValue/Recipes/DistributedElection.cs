using System.Runtime.CompilerServices;
using RaftAkka.KeyValue.Data;

namespace RaftAkka.KeyValue.Recipes;

/// <summary>The leader of a <see cref="DistributedElection"/>.</summary>
/// <param name="Value">The value of its campaign.</param>
/// <param name="Token">Its fencing token. A later leader has a greater one.</param>
public sealed record ElectedLeader(string Value, long Token);

/// <summary>Elects the candidate that has waited longest. The election is independent of the Raft servers' own leader.</summary>
public sealed class DistributedElection
{
    private readonly RecipeStore _store;
    private readonly WaitingLine _line;
    private readonly RangeQuery _first;

    internal DistributedElection(RecipeStore store, string prefix)
    {
        (_store, _line) = (store, new WaitingLine(store, prefix));
        _first = new RangeQuery(KeyRange.Prefix(prefix)) { SortBy = RangeSort.CreateRevision, Limit = 1 };
    }

    /// <summary>Waits until the caller leads, without a time limit and through outages. Dispose the result to resign.</summary>
    /// <param name="value">The value that observers see, such as the caller's address.</param>
    /// <param name="cancellationToken">Withdraws the candidate.</param>
    /// <exception cref="HoldLostException">The caller's key was deleted, or the coordinator disposed.</exception>
    /// <exception cref="Client.RaftClientException">The cluster refused, or did not answer the first request in time.</exception>
    public Task<Hold> CampaignAsync(string value, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(value);
        return _line.AcquireAsync(value, cancellationToken);
    }

    /// <summary>Reads the current leader; null if there is no candidate.</summary>
    /// <exception cref="Client.RaftClientException">The cluster did not answer in time, or refused.</exception>
    public async Task<ElectedLeader?> GetLeaderAsync(CancellationToken cancellationToken = default) =>
        LeaderIn(await _store.Client.RangeAsync(_first, cancellationToken: cancellationToken).ConfigureAwait(false));

    /// <summary>
    /// Returns the current leader and then each new one, or null while there is none. A slow reader skips leaders that have already left.
    /// </summary>
    /// <exception cref="Client.RaftClientException">The cluster did not answer a read in time, or refused.</exception>
    public async IAsyncEnumerable<ElectedLeader?> ObserveAsync([EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        RangeResult? before = null;
        while (true)
        {
            var found = await _store.Client.RangeAsync(_first, cancellationToken: cancellationToken).ConfigureAwait(false);
            if (before is null || LeaderIn(found) != LeaderIn(before)) yield return LeaderIn(found);

            before = found;
            var keys = found.Entry is { } leader ? KeyRange.Key(leader.Key) : _first.Keys;
            await _store.WaitForChangeAsync(keys, found.Revision, only: null, cancellationToken).ConfigureAwait(false);
        }
    }

    private static ElectedLeader? LeaderIn(RangeResult found) =>
        found.Entry is { } entry ? new(entry.ValueText, entry.CreateRevision) : null;
}
