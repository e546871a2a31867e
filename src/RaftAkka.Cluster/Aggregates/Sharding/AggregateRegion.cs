using Akka.Actor;
using RaftAkka.Cluster.Aggregates.Calling;
using RaftAkka.Cluster.Aggregates.Deciding;
using RaftAkka.Cluster.Aggregates.Delivering;
using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Cluster.Aggregates.Routing;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Persistence.Connections;

namespace RaftAkka.Cluster.Aggregates.Sharding;

/// <summary>One class of aggregates at this instance: its shards, its router and its caller.</summary>
internal sealed class AggregateRegion : IShardRoute
{
    private static readonly Postponed Joining = new("This instance has not joined its cluster yet.");

    private readonly AkkaRegion _region;
    private readonly CallTable _calls;
    private readonly LocalShards _shards;
    private readonly ShardRouter _router;

    public AggregateRegion(
        InstanceNetwork instance, AkkaRegion region, EngineServices services, CallTable calls)
    {
        (System, Services, _region, _calls) = (instance.System, services, region, calls);
        Peers = new PeerCheck(System, services);
        Caller = new AggregateCaller(services, calls, Send)
        {
            MayHost = () => !region.IsProxy && instance.Stages.SelfReady.IsCompleted && IsOpen,
        };
        _shards = new LocalShards(services, calls, instance.Replies);
        region.Open(_shards);
        if (region is { IsProxy: false, Collision: null })
            _ = StandInShard.RunAsync(
                instance.System, services.Type.Name, _shards, instance.Stages.SelfReady);

        var reminders = RaftReminders.Get(System);
        var delivery = new AggregateDelivery(services, route: this, reminders.Store, reminders.Settings);
        var network = new ShardNetwork(instance, services.Type, region);
        _router = new ShardRouter(services, calls, network);
        network.ProbeAnswered += _router.OnProbeAnswered;
        network.EntryChanged += _router.Repeat;
        var lost = new LostNotices(delivery, services, reminders.Store, reminders.Settings);
        _router.Rerouted += lost.Repeat;
        instance.Closed.Closed += lost.Repeat;

        // Without a region, the delivery stays paused. It still lets other classes store messages to this
        // one.
        reminders.Recipients.Add(delivery, region.Collision is null ? region.Actor : instance.Replies);
        JournalConnection.Of(System, reminders.Settings.Journal).Aggregates.Add(
            services.Type.Naming with
            {
                NewEraseWait = id =>
                    new EraseWait(id, services, reminders.Store, reminders.Recipients.FindDelivery),
            });
        services.Metrics.ObserveLive(() => Shards.Sum(shard => shard.Count) + (Caller.Local?.Count ?? 0));
    }

    public ActorSystem System { get; }

    public EngineServices Services { get; }

    public PeerCheck Peers { get; }

    public AggregateCaller Caller { get; }

    public IEnumerable<AggregateShard> Shards => _shards.All;

    public MissingHomes MissingHomes => _router.MissingHomes;

    /// <summary>Why this instance makes no calls; null if it may.</summary>
    public string? Obstacle => _region.Collision ?? Peers.Obstacle;

    public bool IsOpen => Peers.First.IsCompleted && Obstacle is null;

    public void Notify(DueNotice notice) => _ = NotifyAsync(notice);

    public Task<bool> AwaitsRetryAsync(DueNotice message) =>
        IsOpen ? _router.AwaitsRetryAsync(message) : Task.FromResult(false);

    private void Send(AggregateRequest request)
    {
        if (Obstacle is { } obstacle)
            _calls.OnReply(
                new(request.CallId, Attempts: 1, new Failed(AggregateFailure.Unavailable, obstacle)));
        else if (!Peers.First.IsCompleted)
            _calls.OnReply(new(request.CallId, Attempts: 1, Joining));
        else
            _router.Send(request);
    }

    // The test kit claims messages also before this instance has joined its cluster.
    private async Task NotifyAsync(DueNotice notice)
    {
        await Peers.First.ConfigureAwait(false);
        if (Obstacle is null) _router.Notify(notice);
    }
}
