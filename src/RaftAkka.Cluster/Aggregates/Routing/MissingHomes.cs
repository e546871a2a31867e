using RaftAkka.Cluster.Aggregates.Deciding;
using RaftAkka.Telemetry;

namespace RaftAkka.Cluster.Aggregates.Routing;

/// <summary>
/// Reports a shard that gets no home, whatever the cause. While a member is unreachable, Akka waits for its
/// removal, so that time does not count. Only one thread ticks.
/// </summary>
internal sealed class MissingHomes(EngineServices services, IShardNetwork network)
{
    private static readonly TimeSpan SearchInterval = TimeSpan.FromSeconds(5);

    private readonly Dictionary<ShardRoute, TimeSpan> _silentSince = [];
    private Task<string?>? _search;
    private TimeSpan _nextSearch;
    private string? _cause;
    private volatile string? _problem;

    /// <summary>Only tests change it.</summary>
    public TimeSpan Limit { get; set; } = TimeSpan.FromSeconds(20);

    /// <summary>
    /// Describes the problem; null while every shard that gets calls has a home. Thread-safe.
    /// </summary>
    public string? Problem => _problem;

    public void Tick(IEnumerable<ShardRoute> shards)
    {
        var now = services.Scheduler.Now;
        foreach (var shard in shards)
        {
            if (!shard.Home.IsUnreachable)
            {
                _silentSince.Remove(shard);
                shard.Problem = null;
            }
            else if (!_silentSince.ContainsKey(shard) || (shard.Problem is null && !network.AreAllReachable))
            {
                _silentSince[shard] = now;
            }
        }

        SearchCause(now);
        var overdue = _silentSince.Where(one => now - one.Value >= Limit).Select(one => one.Key).ToList();
        var problem = overdue is [] ? null : Describe(overdue.Count);
        if (problem is not null && _problem is null) services.Warnings.Add(LogId.ShardWithoutHome, problem);
        overdue.ForEach(shard => shard.Problem = problem);
        _problem = problem;
    }

    // The search starts before the time limit, so that the first report includes the cause.
    private void SearchCause(TimeSpan now)
    {
        if (_search is { IsCompletedSuccessfully: true }) _cause = _search.Result;
        if (_search is { IsCompleted: true }) _search = null;
        if (!_silentSince.Values.Any(since => now - since >= Limit - SearchInterval))
        {
            _cause = null;
        }
        else if (now >= _nextSearch)
        {
            _nextSearch = now + SearchInterval;
            _search ??= network.FindCauseAsync();
        }
    }

    private string Describe(int count) =>
        $"{(count == 1 ? "A shard" : $"{count} shards")} of the aggregate '{services.Type.Name}' "
        + $"{(count == 1 ? "has" : "have")} had no home for {Limit.TotalSeconds} s, although all members "
        + $"were reachable. {_cause ?? "See the warnings of Akka.Cluster.Sharding in the instances' logs."}";
}
