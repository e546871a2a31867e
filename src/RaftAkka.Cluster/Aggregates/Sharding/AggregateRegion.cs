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
internal sealed class AggregateRegion : IAggregateAccess, IShardRoute
{
    private readonly ShardNetwork _network;
    private readonly LocalShards _shards;
    private readonly ShardRouter _router;

    public AggregateRegion(
        InstanceNetwork instance, AkkaRegion region, EngineServices services, CallTable calls)
    {
        (System, Services) = (instance.System, services);
        Peers = new PeerCheck(System, services);
        _shards = new LocalShards(services, calls, instance.Replies);
        region.Open(_shards);
        if (region is { IsProxy: false, Collision: null })
            _ = StandInShard.RunAsync(
                instance.System, services.Type.Name, _shards, instance.Stages.SelfReady);

        _network = new ShardNetwork(instance, services.Type, region, Peers);
        _router = new ShardRouter(services, calls, _network);
        _network.ProbeAnswered += _router.OnProbeAnswered;
        _network.EntryChanged += _router.OnAttemptsLost;
        Caller = new AggregateCaller(services, calls, _router)
        {
            MayHost = () => !region.IsProxy && instance.Stages.SelfReady.IsCompleted && IsOpen,
        };

        var reminders = RaftReminders.Get(System);
        var delivery = new AggregateDelivery(services, route: this, reminders.Store, reminders.Settings);
        var lost = new LostNotices(delivery, services, reminders.Store, reminders.Settings);
        _router.Rerouted += lost.Repeat;
        instance.Closed.Closed += lost.Repeat;

        // Without a region, delivery stays paused. Other classes can still send messages to this class.
        reminders.Recipients.Add(delivery, region.Collision is null ? region.Actor : instance.Replies);
        JournalConnection.Of(System, reminders.Settings.Journal).AggregateErases
            .Add(new AggregateErase(services, reminders.Store).OptionsOf);
        services.Metrics.ObserveLive(() => Shards.Sum(shard => shard.Count) + (Caller.Local?.Count ?? 0));
    }

    public ActorSystem System { get; }

    public EngineServices Services { get; }

    public PeerCheck Peers { get; }

    public AggregateCaller Caller { get; }

    public IEnumerable<AggregateShard> Shards => _shards.All;

    public MissingHomes MissingHomes => _router.MissingHomes;

    /// <inheritdoc cref="ShardNetwork.Obstacle"/>
    public string? Obstacle => _network.Obstacle;

    public bool IsOpen => Peers.First.IsCompleted && Obstacle is null;

    public void Notify(DueNotice notice) => _ = NotifyAsync(notice);

    public Task<bool> AwaitsRetryAsync(DueNotice message) =>
        IsOpen ? _router.AwaitsRetryAsync(message) : Task.FromResult(false);

    // Waits for the first peer check, because the test kit claims messages even before this instance has
    // joined its cluster.
    private async Task NotifyAsync(DueNotice notice)
    {
        await Peers.First.ConfigureAwait(false);
        if (Obstacle is null) _router.Notify(notice);
    }
}
