using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Cluster.Sharding;
using Akka.Event;
using Akka.Hosting;
using RaftAkka.AkkaInternals;
using RaftAkka.Telemetry;

namespace RaftAkka.Cluster.Projections;

/// <summary>
/// The application's shard regions, as a projection's region affects them. All regions of a role share one
/// replicator, which is durable only if the first of them remembers its entities there.
/// </summary>
internal sealed class ApplicationRegions
{
    // A step of the start may itself wait for what a projection writes.
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(20);

    private readonly ClusterSharding _sharding;
    private readonly string _role;
    private readonly ILoggingAdapter _log;
    private readonly HashSet<string> _seen = [];
    private readonly bool _mayBeDurable;

    /// <summary>Call it after the projection's region has started.</summary>
    public ApplicationRegions(ClusterSharding sharding, string? role, ILoggingAdapter log)
    {
        (_sharding, _role, _log) = (sharding, role ?? "", log);
        _mayBeDurable = NewRememberingRegions().Count > 0;
    }

    /// <summary>Makes the regions of projections wait until Akka.Hosting has started all actors.</summary>
    public static void StartFirst(AkkaConfigurationBuilder builder) =>
        builder.AddSetup(new HostStart()).AddStartup((system, _) => StopWaiting(system));

    /// <summary>Whether the regions of projections still have to wait.</summary>
    public static bool AreStarting(ActorSystem system) =>
        system.Settings.Setup.Get<HostStart>() is { HasValue: true, Value.HasEnded: false }
        && system.Uptime < WaitMax;

    public static void StopWaiting(ActorSystem system) =>
        system.Settings.Setup.Get<HostStart>().OnSuccess(start => start.HasEnded = true);

    /// <summary>Logs an error for each region that has started too late for a durable replicator.</summary>
    public void ReportLateOnes()
    {
        if (_mayBeDurable) return;

        foreach (var name in NewRememberingRegions())
            _log.Error(
                LogId.SettingDoubtful,
                "The region {0} remembers its entities in memory only, so a restart of all nodes forgets "
                + "them. It has started after a projection, and only the first region of a role can make "
                + "Akka's replicator durable. Start it first, or set remember-entities-store = eventsourced.",
                name);
    }

    private List<string> NewRememberingRegions() =>
        [.. _sharding.ShardTypeNames.Where(_seen.Add).Where(RemembersInReplicator)];

    private bool RemembersInReplicator(string name) =>
        ActorTree.PropsOf(_sharding.ShardRegion(name)) is { } region
        && region.Arguments.OfType<ClusterShardingSettings>().Any(settings =>
            settings is { RememberEntities: true, RememberEntitiesStore: RememberEntitiesStore.DData }
            && settings.StateStoreMode == StateStoreMode.DData && (settings.Role ?? "") == _role);

    private sealed class HostStart : Setup
    {
        public volatile bool HasEnded;
    }
}
