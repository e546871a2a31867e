using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Sharding;
using Akka.Configuration;
using RaftAkka.Cluster.Rollout;

namespace RaftAkka.Cluster.Aggregates.Sharding;

/// <summary>
/// The Akka.Cluster.Sharding region of one class. It starts before the class's services, which can be slow to
/// start, because a coordinator allocates no shard while a member has no region.
/// </summary>
internal sealed class AkkaRegion
{
    // The handoff timeout is short: the coordinator sends each step of a move only once, so a lost step
    // blocks the shard until that timeout. Passivation and remembered entities are off, because the shards
    // drop idle aggregates themselves, and the journal's reminders wake them.
    private static readonly Config Defaults = ConfigurationFactory.ParseString("""
        handoff-timeout = 15 s
        buffer-size = 5000
        passivate-idle-entity-after = off
        remember-entities = off
        state-store-mode = ddata
        """);

    private readonly TaskCompletionSource<LocalShards> _shards =
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <param name="system">This instance.</param>
    /// <param name="name">The aggregate's name.</param>
    /// <param name="earlier">The names of the classes that were added before it, and have a region.</param>
    /// <param name="stages">Tells which instances get shards.</param>
    /// <param name="closed">Tells when no shard can move.</param>
    public AkkaRegion(ActorSystem system, string name, IEnumerable<string> earlier, StartStages stages,
        ClosedConnections closed)
    {
        var config = Defaults.WithFallback(system.Settings.Config.GetConfig("akka.cluster.sharding"));
        var settings = ClusterShardingSettings.Create(
            config, system.Settings.Config.GetConfig(config.GetString("coordinator-singleton")));
        var (sharding, type) = (ClusterSharding.Get(system), ClusterPart.AggregatePrefix + name);
        Role = settings.Role ?? "";
        Path = PathOf(system, name);
        IsProxy = Role is not "" && !Akka.Cluster.Cluster.Get(system).SelfRoles.Contains(Role);
        Collision = ClusterPart.FindCollision("aggregate", name, earlier);
        var shard = Props.Create<ShardActor>(_shards.Task).WithDeploy(Deploy.Local);
        Actor = Collision is not null ? system.DeadLetters : sharding.Start(
            type, RegionDispatcher.Join(system, shard), settings, new ActorPerShard(),
            new ReadyFirstAllocation(
                sharding.DefaultShardAllocationStrategy(settings), stages.Of, closed.HasAny),
            ShardActor.HandOff);
        ForgetfulRegions.Watch(system);
    }

    public IActorRef Actor { get; }

    /// <summary>Why the class has no region; null if it has one.</summary>
    public string? Collision { get; }

    /// <summary>The role of the instances that host shards; empty for all.</summary>
    public string Role { get; }

    /// <summary>Its path below <c>/system</c>, at each instance that hosts shards.</summary>
    public string Path { get; }

    public bool IsProxy { get; }

    public static string PathOf(ActorSystem system, string name) =>
        $"{system.Settings.Config.GetString("akka.cluster.sharding.guardian-name", "sharding")}/"
        + $"{ClusterPart.AggregatePrefix}{name}";

    public bool HasRole(Member member) => Role is "" || member.HasRole(Role);

    /// <summary>Lets its shards begin their work.</summary>
    public void Open(LocalShards shards) => _shards.SetResult(shards);
}
