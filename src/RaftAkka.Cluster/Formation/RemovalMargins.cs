using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Cluster.Tools.Singleton;
using Akka.Configuration;
using Akka.Event;
using RaftAkka.AkkaInternals;
using RaftAkka.Hocon;
using RaftAkka.Telemetry;

namespace RaftAkka.Cluster.Formation;

/// <summary>
/// A margin for each singleton and region: a short one if a lease keeps its copies apart, and otherwise a
/// long one. An application's own <c>down-removal-margin</c> applies to all.
/// </summary>
/// <remarks>
/// Akka has one margin for all. But singleton managers and shard coordinators ask for it in their
/// constructors, and their props have their settings. If no settings are found there, the margin is long. A
/// caller that is none of Akka's actors gets zero.
/// </remarks>
internal sealed class RemovalMargins(ActorSystem system)
{
    private const string MarginKey = "akka.cluster.down-removal-margin";
    private const string StableAfterKey = "akka.cluster.split-brain-resolver.stable-after";

    // A shard stops its entities at once, and keeps its lease until they have ended. A singleton gets a
    // message, and Akka releases its lease without waiting for it.
    private static readonly TimeSpan OfShards = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan OfSingletons = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan DefaultMargin =
        RaftFormation.DefaultConfiguration().GetTimeSpan(MarginKey);

    private readonly TimeSpan _stableAfter = system.Settings.Config.GetTimeSpan(StableAfterKey);

    // An application's setting may equal our default, so this compares the objects.
    private readonly bool _hasDefaultMargin =
        ReferenceEquals(MarginIn(system.Settings.Config), MarginIn(RaftFormation.DefaultConfiguration()));

    // The store downs a node that is cut off up to stable-after before that node's own resolver does. Akka's
    // margin, another stable-after, counts from there.
    private TimeSpan WithoutLease => DefaultMargin < 2 * _stableAfter ? 2 * _stableAfter : DefaultMargin;

    /// <summary>Warns if an application's provider makes leased singletons and shards wait, too.</summary>
    public static void WarnIfAllWait(Akka.Cluster.Cluster cluster, ILoggingAdapter log)
    {
        var provider = cluster.DowningProvider;
        var isChosen = !new RemovalMargins(cluster.System)._hasDefaultMargin;
        if (isChosen || provider.DownRemovalMargin != DefaultMargin) return;

        log.Warning(
            LogId.SettingDoubtful,
            "{0} is {1}, which has one margin for all, so all singletons and shards wait {2} s for a downed "
            + "node. If all of them have a lease, set {3} = 1 s.",
            DowningProviderHook.ProviderKey, provider.GetType().FullName, DefaultMargin.TotalSeconds,
            MarginKey);
    }

    /// <summary>The margin of the actor that runs on this thread.</summary>
    /// <param name="configured">The margin of Akka's provider.</param>
    public TimeSpan OfCaller(TimeSpan configured)
    {
        // ClusterSingletonManagerSettings.Create asks before the lease is decided. A manager whose settings
        // have zero asks again.
        if (CurrentActor.Context?.Props is not { } asker || !IsOfAkka(asker))
            return TimeSpan.Zero;

        if (!_hasDefaultMargin) return configured;

        // A new coordinator moves the shards of a removed node at once. So its singleton manager, whose props
        // contain the coordinator's, may only hurry if the shards have leases, too.
        var settings = SettingsIn(asker).ToList();
        if (settings.Count == 0 || !settings.TrueForAll(HasLease)) return WithoutLease;

        return settings.Exists(one => one is ClusterShardingSettings) ? OfShards : OfSingletons;
    }

    private static bool IsOfAkka(Props actor) =>
        actor.Type.Assembly == typeof(ClusterSingletonManager).Assembly
        || actor.Type.Assembly == typeof(ClusterSharding).Assembly;

    private static object? MarginIn(Config config) =>
        HoconTree.Find(config.Root, MarginKey)?.Values.FirstOrDefault();

    private static bool HasLease(object settings) => settings
        is ClusterSingletonManagerSettings { LeaseSettings: not null }
        or ClusterShardingSettings { LeaseSettings: not null };

    private static IEnumerable<object> SettingsIn(Props actor) =>
        actor.Arguments.SelectMany(argument => argument switch
        {
            ClusterSingletonManagerSettings or ClusterShardingSettings => [argument],
            Props child => SettingsIn(child),
            _ => [],
        });
}
