using Akka.Util;

namespace RaftAkka.Cluster.Aggregates.Routing;

/// <summary>Knows the instances that can stand in, for as long as a shard may need one.</summary>
internal sealed class StandInSearch(IShardNetwork network)
{
    private const int IntervalTicks = 5;

    // Kept short: a search waits this long for a paused instance, and a call may need two searches within its
    // 2 s.
    private static readonly TimeSpan TimeoutMax = TimeSpan.FromMilliseconds(400);

    private IReadOnlyList<StandIn> _found = [];
    private Task<IReadOnlyList<StandIn>>? _search;
    private int _ticks;

    /// <param name="probeTimeout">
    /// How long an instance may take to reply; null if no shard needs a stand-in.
    /// </param>
    public void Tick(TimeSpan? probeTimeout)
    {
        if (probeTimeout is not { } timeout)
        {
            (_found, _search, _ticks) = ([], null, 0);
            return;
        }

        if (_search is { IsCompletedSuccessfully: true }) _found = _search.Result;
        if (_search is { IsCompleted: true }) _search = null;
        if (_ticks++ % IntervalTicks == 0)
            _search ??= network.FindStandInsAsync(timeout < TimeoutMax ? timeout : TimeoutMax);
    }

    public bool Has(string instance) => _found.Any(one => one.Instance == instance);

    /// <summary>
    /// Chooses by rendezvous hashing, so that callers who find the same instances choose the same stand-in,
    /// and a busy id keeps a single queue.
    /// </summary>
    /// <param name="shard">Spreads the shards of a silent instance over the others.</param>
    /// <param name="mustAnswer">Whether to skip an instance that may only be paused.</param>
    public string? Choose(int shard, bool mustAnswer) => _found.Where(one => one.Answers || !mustAnswer)
        .MaxBy(one => (MurmurHash.StringHash($"{shard} {one.Instance}"), one.Instance))?.Instance;
}
