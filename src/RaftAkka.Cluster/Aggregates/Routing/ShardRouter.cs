using Akka.Util;
using RaftAkka.Cluster.Aggregates.Calling;
using RaftAkka.Cluster.Aggregates.Deciding;
using RaftAkka.Cluster.Aggregates.Requests;

namespace RaftAkka.Cluster.Aggregates.Routing;

/// <summary>
/// Routes the requests and notices of one class at one instance, and watches the shards that they go to. The
/// journal stays correct even if an aggregate runs on two instances, so a stand-in needs no lease.
/// Thread-safe.
/// </summary>
internal sealed class ShardRouter : ICallRouter
{
    private readonly CallTable _calls;
    private readonly IShardNetwork _network;
    private readonly ShardRoute[] _shards;
    private readonly StandInSearch _standIns;
    private readonly ITimer _timer;

    // The timer runs only while the class is in use.
    private bool _isTicking;
    private bool _wasUsed;
    private bool _hadSilentShard;

    public ShardRouter(EngineServices services, CallTable calls, IShardNetwork network)
    {
        (_calls, _network) = (calls, network);
        var numbers = Enumerable.Range(0, services.Type.Options.Shards);
        _shards = [.. numbers.Select(number => new ShardRoute(number, services, calls, network))];
        _standIns = new StandInSearch(network);
        MissingHomes = new MissingHomes(services, network);
        _timer = services.Scheduler.Clock.CreateTimer(
            _ => OnTimer(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>Is raised when a shard is reachable again. Its earlier notices may be lost.</summary>
    public event Action? Rerouted;

    public MissingHomes MissingHomes { get; }

    // Does not use Akka's own extractor, which throws for an id whose hash is int.MinValue.
    public static int ShardOf(string id, int shards) => (int)((uint)MurmurHash.StringHash(id) % (uint)shards);

    public int ShardOf(string id) => ShardOf(id, _shards.Length);

    public void Send(OpenCall call)
    {
        _shards[ShardOf(call.Request.Id)].Send(call);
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

    /// <summary>Call it if the last attempts of all open calls may be lost.</summary>
    public void OnAttemptsLost() =>
        _calls.OldestFirst(call => RouteOf(call) is not null).ForEach(call => call.OnAttemptLost());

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
            // Swallow it, because an exception in a timer callback would crash the process.
        }

        Interlocked.Exchange(ref _isTicking, false);
        if ((isBusy || Volatile.Read(ref _wasUsed)) && !_calls.IsClosed) StartTimer();
    }

    // Returns whether it needs another tick.
    private bool Tick()
    {
        var (called, diverted) = (new HashSet<ShardRoute>(), new HashSet<ShardRoute>());
        foreach (var call in _calls.Open)
            if (RouteOf(call) is { } route) (route is AtHome ? called : diverted).Add(route.Shard);

        foreach (var shard in _shards)
        {
            if (_network.CanProbe) shard.Home.Tick(called.Contains(shard));
            if (shard.NeedsUpdate) diverted.Add(shard);
        }

        DoubtAllAtFirstSilence();
        _standIns.Tick(_shards
            .Where(shard => shard.Home.State != HomeState.Answering || diverted.Contains(shard))
            .Max(shard => (TimeSpan?)shard.Home.ProbeTimeout));
        foreach (var shard in _shards)
            if (diverted.Contains(shard) && shard.Update(_standIns)) Rerouted?.Invoke();
        MissingHomes.Tick(_shards);
        return called.Count > 0 || diverted.Count > 0 || Array.Exists(_shards, shard => !shard.Home.IsIdle);
    }

    // A silent instance usually hosts other shards too, so probe them all. If it was also the leader, their
    // messages only arrive after the election, and should then find their stand-ins at once.
    private void DoubtAllAtFirstSilence()
    {
        var hasSilentShard = Array.Exists(_shards, shard => shard.Home.IsUnreachable);
        if (hasSilentShard && !_hadSilentShard) Array.ForEach(_shards, shard => shard.Home.Doubt());
        _hadSilentShard = hasSilentShard;
    }

    // The call table also contains the calls to other classes.
    private CallRoute? RouteOf(OpenCall call) => call.Router == this ? (CallRoute?)call.Route : null;
}
