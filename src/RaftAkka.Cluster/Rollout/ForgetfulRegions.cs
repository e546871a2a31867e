using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.DistributedData;
using Akka.Event;
using RaftAkka.AkkaInternals;
using RaftAkka.Hosting.Runtime;
using RaftAkka.Settings;
using RaftAkka.Telemetry;

namespace RaftAkka.Cluster.Rollout;

/// <summary>
/// Stops a region that should remember its entities on disk, but keeps them only in memory. All regions of a
/// role share one replicator, which is durable only if the first region to start stores its entities in it.
/// That first region may belong to a projection or an aggregate.
/// </summary>
internal sealed class ForgetfulRegions : IExtension
{
    private const string DurableKeys = "akka.cluster.sharding.distributed-data.durable.keys";

    // Akka publishes no event when a region starts, so this class polls.
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);
    private static readonly ProblemCode Code = new("remembered-entities");

    private readonly ExtendedActorSystem _system;
    private readonly ConcurrentDictionary<string, Problem> _found = new();

    private ForgetfulRegions(ExtendedActorSystem system)
    {
        _system = system;
        if (system.Settings.Config.GetStringList(DurableKeys) is not { Count: > 0 }) return;

        NodeRuntime.Of(system).Health.Add(StopAll);
        system.Scheduler.Advanced.ScheduleRepeatedly(Interval, Interval, () => StopAll());
    }

    /// <summary>Call it when one of RaftAkka's own regions has started.</summary>
    public static void Watch(ActorSystem system) => system.WithExtension<ForgetfulRegions, Provider>();

    private static T? SettingsOf<T>(IActorRef? actor)
        where T : class =>
        actor is null ? null : ActorTree.PropsOf(actor)?.Arguments.OfType<T>().FirstOrDefault();

    private IEnumerable<Problem> StopAll()
    {
        foreach (var part in ClusterPart.FindAll(_system).Where(Forgets))
        {
            // Only stop the region before this instance is ready. After that the rollout continues, and would
            // leave no instance with the region.
            var stops = !NodeRuntime.Of(_system).Health.WasReady;
            var text = $"The shard region '{MessageText.Line(part.Type!)}' "
                + (stops ? "was stopped" : "is unsafe")
                + ", because a restart of all nodes would forget its entities. Akka only stores those on "
                + "disk if such a region is the first of its role. Add it first, with WithShardRegion, or "
                + "set remember-entities-store = eventsourced.";
            if (_found.TryAdd(part.Type!, new Problem(Code, ProblemSeverity.DelaysStart, text)))
                Logging.GetLogger(_system, this).Error(LogId.SettingDoubtful, "{0}", text);
            if (stops) part.Region!.Tell(GracefulShutdown.Instance, ActorRefs.NoSender);
        }

        return _found.Values;
    }

    private bool Forgets(ClusterPart part) => !part.IsProxy
        && SettingsOf<ClusterShardingSettings>(part.Region) is
        {
            RememberEntities: true,
            RememberEntitiesStore: RememberEntitiesStore.DData,
            StateStoreMode: StateStoreMode.DData,
        }
        && ActorTree.ChildrenOf(
                ActorTree.ChildOf(ActorTree.SystemGuardianOf(_system), part.Region!.Path.Parent.Name))
            .Select(SettingsOf<ReplicatorSettings>)
            .Any(shared => shared is { DurableKeys.Count: 0 } && (shared.Role ?? "") == part.Role);

    private sealed class Provider : ExtensionIdProvider<ForgetfulRegions>
    {
        public override ForgetfulRegions CreateExtension(ExtendedActorSystem system) => new(system);
    }
}
