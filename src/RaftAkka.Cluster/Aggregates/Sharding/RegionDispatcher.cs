using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using RaftAkka.Cluster.Rollout;
using RaftAkka.Dispatch;

namespace RaftAkka.Cluster.Aggregates.Sharding;

/// <summary>Creates the dispatcher; named in <see cref="RegionDispatcher.Hocon"/>.</summary>
internal sealed class RegionDispatcherConfigurator(Config config, IDispatcherPrerequisites prerequisites)
    : MessageDispatcherConfigurator(config, prerequisites)
{
    private RegionDispatcher? _dispatcher;

    public override MessageDispatcher Dispatcher() => LazyInitializer.EnsureInitialized(
        ref _dispatcher,
        () => new(this, Prerequisites.Settings.System.Dispatchers.Lookup(RegionDispatcher.OfAkka)));
}

/// <summary>
/// Lets a single thread carry an aggregate's request from the socket through the region to the shard, or from
/// the region to the socket. These actors run none of the application's code. Akka gives all regions the same
/// dispatcher, so this one passes every other actor to the dispatcher that Akka would have chosen.
/// </summary>
internal sealed class RegionDispatcher : CallerRunsDispatcher
{
    public const string Key = "akka.cluster.sharding.use-dispatcher";

    public const string OfAkka = "akka.actor.internal-dispatcher";

    public const string Hocon = $"""
        {Key} = {Section}
        {Section}.type = "RaftAkka.Cluster.Aggregates.Sharding.RegionDispatcherConfigurator, RaftAkka.Cluster"
        """;

    private const string Section = "akka.cluster.sharding.raft-dispatcher";

    private readonly ConditionalWeakTable<IRunnable, object?> _own = [];
    private readonly MessageDispatcher _usual;

    public RegionDispatcher(MessageDispatcherConfigurator configurator, MessageDispatcher usual)
        : base(configurator)
    {
        _usual = usual;
        (Throughput, ThroughputDeadlineTime) = (usual.Throughput, usual.ThroughputDeadlineTime);
    }

    /// <summary>Assigns this dispatcher to one of the aggregates' actors, if their regions use it.</summary>
    public static Props Join(ActorSystem system, Props props) =>
        system.Settings.Config.GetString(Key) == Section ? props.WithDispatcher(Section) : props;

    protected override void OnAttach(ActorPath actor, IRunnable mailbox)
    {
        var isOwn = actor.Elements is [_, InstanceActor.Name]
            || (actor.Elements is [_, _, var region, ..]
                && region.StartsWith(ClusterPart.AggregatePrefix, StringComparison.Ordinal)
                && !region.EndsWith("Coordinator", StringComparison.Ordinal));
        if (isOwn) _own.TryAdd(mailbox, null);
    }

    // Outside a RunQueue, schedule the actor instead of running it inline, because the caller may hold locks.
    protected override void ExecuteTask(IRunnable run)
    {
        var isOwn = _own.TryGetValue(run, out _);
        if (isOwn && RunQueue.Current is not null) base.ExecuteTask(run);
        else _usual.Schedule(isOwn && RunQueue.IsPoolIdle ? new Start(this, run) : run);
    }
}
