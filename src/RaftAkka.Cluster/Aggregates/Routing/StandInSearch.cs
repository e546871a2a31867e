using Akka.Util;

namespace RaftAkka.Cluster.Aggregates.Routing;

/// <summary>Knows the instances that can stand in, for as long as a shard may need one.</summary>
internal sealed class StandInSearch(IShardNetwork network)
{
    private const int IntervalTicks = 5;

    private static readonly TimeSpan Timeout = IntervalTicks * HomeWatch.TickInterval;

    private IReadOnlyList<StandIn> _found = [];
    private Task<IReadOnlyList<StandIn>>? _search;
    private int _ticks;

    public void Tick(bool isNeeded)
    {
        if (!isNeeded)
        {
            (_found, _search, _ticks) = ([], null, 0);
            return;
        }

        if (_search is { IsCompleted: true }) (_found, _search) = (_search.Result, null);
        if (_ticks++ % IntervalTicks == 0) _search ??= network.FindStandInsAsync(Timeout);
    }

    public bool Has(string instance) => _found.Any(one => one.Instance == instance);

    /// <summary>All callers choose the same instance, so that a busy id keeps one queue.</summary>
    /// <param name="shard">Spreads the shards of a silent instance over the others.</param>
    /// <param name="mustAnswer">Whether to pass over an instance that may only be paused.</param>
    public string? Choose(int shard, bool mustAnswer) => _found.Where(one => one.Answers || !mustAnswer)
        .MaxBy(one => (MurmurHash.StringHash($"{shard} {one.Instance}"), one.Instance))?.Instance;
}
