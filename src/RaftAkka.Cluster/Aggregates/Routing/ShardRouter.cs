using Akka.Util;
using RaftAkka.Cluster.Aggregates.Calling;
using RaftAkka.Cluster.Aggregates.Deciding;
using RaftAkka.Cluster.Aggregates.Requests;

namespace RaftAkka.Cluster.Aggregates.Routing;

/// <summary>
/// Routes the requests and notices of one class at one instance, and watches the shards that they go to. The
/// journal keeps two copies of an aggregate correct, so a stand-in needs no lease. Thread-safe.
/// </summary>
internal sealed class ShardRouter
{
    private readonly CallTable _calls;
    private readonly IShardNetwork _network;
    private readonly ShardRoute[] _shards;
    private readonly Dictionary<ICallRoute, ShardRoute> _shardsByHome;
    private readonly StandInSearch _standIns;
    private readonly ITimer _timer;

    // An idle class has no timer.
    private bool _isTicking;
    private bool _wasUsed;
    private bool _hadSilentShard;

    public ShardRouter(EngineServices services, CallTable calls, IShardNetwork network)
    {
        (_calls, _network) = (calls, network);
        var type = services.Type;
        _shards =
            [.. Enumerable.Range(0, type.Options.Shards).Select(n => new ShardRoute(n, services, network))];
        _shardsByHome = _shards.ToDictionary(ICallRoute (shard) => shard.Home);
        _standIns = new StandInSearch(network);
        MissingHomes = new MissingHomes(services, network);
        _timer = services.Scheduler.Clock.CreateTimer(
            _ => OnTimer(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>Is raised when a shard can be reached again, whose notices may be lost.</summary>
    public event Action? Rerouted;

    public MissingHomes MissingHomes { get; }

    // Akka's own extractor throws for an id whose hash is the lowest number.
    public int ShardOf(string id) => (int)((uint)MurmurHash.StringHash(id) % (uint)_shards.Length);

    /// <summary>Sends an attempt of an open call.</summary>
    public void Send(AggregateRequest request)
    {
        if (_calls.Find(request.CallId) is not { } call) return;

        _shards[ShardOf(request.Id)].Send(call);
        Wake();
    }

    public void Notify(DueNotice notice)
    {
        _shards[ShardOf(notice.Id)].Send(notice);
        Wake();
    }

    public Task<bool> AwaitsRetryAsync(DueNotice message)
    {
        var answer = _shards[ShardOf(message.Id)].AwaitsRetryAsync(message);
        Wake();
        return answer;
    }

    public void OnProbeAnswered(int shard) => _shards[shard].Home.OnProbeAnswered();

    /// <summary>Sends all open calls again, in their order. Call it if their attempts may be lost.</summary>
    public void Repeat() => FindCalls(static _ => true).ForEach(call => call.Attempt());

    private void Wake()
    {
        if (Volatile.Read(ref _wasUsed)) return;

        Interlocked.Exchange(ref _wasUsed, true);
        StartTimer();
    }

    private void StartTimer()
    {
        if (!Interlocked.Exchange(ref _isTicking, true))
            _timer.Change(HomeWatch.TickInterval, Timeout.InfiniteTimeSpan);
    }

    private void OnTimer()
    {
        Interlocked.Exchange(ref _wasUsed, false);
        var isBusy = true;
        try
        {
            isBusy = Tick();
        }
        catch (OutOfMemoryException)
        {
            // An exception would end the process here.
        }

        Interlocked.Exchange(ref _isTicking, false);
        if ((isBusy || Volatile.Read(ref _wasUsed)) && !_calls.IsClosed) StartTimer();
    }

    // Returns whether it needs another tick.
    private bool Tick()
    {
        var (called, diverted) = (new HashSet<ShardRoute>(), new HashSet<ShardRoute>());
        foreach (var call in _calls.Open)
        {
            var route = call.Route;
            if (ShardOf(route) is { } shard) (route is Diverted ? diverted : called).Add(shard);
        }

        foreach (var shard in _shards)
        {
            if (_network.CanProbe) shard.Home.Tick(called.Contains(shard));
            if (shard.Home.IsSilent || !shard.HasOneWay) diverted.Add(shard);
        }

        DoubtAllAtFirstSilence();
        _standIns.Tick(_shards.Where(shard => shard.Home.IsSuspected || diverted.Contains(shard))
            .Max(shard => (TimeSpan?)shard.Home.Patience));
        foreach (var shard in _shards)
            if (diverted.Contains(shard) && shard.Update(_standIns, FindCallsOf)) Rerouted?.Invoke();
        MissingHomes.Tick(_shards);
        return called.Count > 0 || diverted.Count > 0 || Array.Exists(_shards, shard => !shard.Home.IsIdle);
    }

    // The silent instance has further shards. If it was also the leader, their messages only come after the
    // election, and should then find their stand-ins at once.
    private void DoubtAllAtFirstSilence()
    {
        var hasSilentShard = Array.Exists(_shards, shard => shard.Home.IsSilent);
        if (hasSilentShard && !_hadSilentShard) Array.ForEach(_shards, shard => shard.Home.Doubt());
        _hadSilentShard = hasSilentShard;
    }

    private ShardRoute? ShardOf(ICallRoute? route) => route switch
    {
        null => null,
        Diverted diverted => _shardsByHome.GetValueOrDefault(diverted.Shard.Home),
        _ => _shardsByHome.GetValueOrDefault(route),
    };

    private List<OpenCall> FindCallsOf(ShardRoute shard) => FindCalls(one => one == shard);

    private List<OpenCall> FindCalls(Func<ShardRoute, bool> includes) =>
    [
        .. _calls.Open.Where(call => ShardOf(call.Route) is { } shard && includes(shard))
            .OrderBy(call => call.Request.CallId),
    ];
}
