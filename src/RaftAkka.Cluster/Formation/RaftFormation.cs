using Akka.Actor;
using Akka.Cluster.SBR;
using Akka.Configuration;
using Akka.Event;
using RaftAkka.Cluster.HandOver;
using RaftAkka.Cluster.Projections;
using RaftAkka.Coordination;
using RaftAkka.Hosting.Runtime;
using RaftAkka.Persistence;
using RaftAkka.Persistence.Connections;
using RaftAkka.Settings;
using RaftAkka.Telemetry;

namespace RaftAkka.Cluster.Formation;

/// <summary>
/// The extension that forms Akka.Cluster without seed nodes, in the store of the <see cref="RaftLease"/>. A
/// new Akka cluster begins only when every member of the previous one has stopped or lost its lease.
/// </summary>
public sealed class RaftFormation : IExtension
{
    private const string StableAfter = LinkTimes.StableAfter;

    private static readonly TimeSpan JoiningInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan MemberInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan WarningInterval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan ShutdownTimeout = TimeSpan.FromSeconds(30);

    private static readonly Config Defaults = DefaultsOf("Formation").WithFallback(DefaultsOf("HandOver"));

    private readonly Akka.Cluster.Cluster _cluster;
    private readonly ILoggingAdapter _log;
    private readonly Membership _membership;

    internal RaftFormation(ExtendedActorSystem system)
    {
        _cluster = CheckedCluster(system);
        _log = Logging.GetLogger(system, typeof(RaftFormation));
        RemovalMargins.WarnIfAllWait(_cluster, _log);
        var leases = RaftLeases.Get(system);
        LeaseConflicts.Watch(_cluster, leases.Store, _log);
        Node = new AkkaNode(_cluster);

        // Cannot collide with a lease's key, because lease names that begin with # are hashed.
        var prefix = $"{leases.Store.Prefix}#cluster/{system.Name}/";
        var roster = new Roster(leases.Store.Client, prefix, Node.Name, leases.Store.Succession);
        var time = leases.Store.Time;
        var evictAfter = LinkTimes.EvictionDelay(system.Settings.Config, _cluster.DowningProvider.GetType());
        _membership = new Membership(Node, roster, leases.Store.Keeper, leases.HeartbeatTimeout, _log)
        {
            Admitted = AdmissionOf(system),
            JoinCheck = new JoinCheck(Node, _log),
            Links = evictAfter is { } delay ? new LinkMonitor(Node, roster, delay, time, _log) : null,
        };
        Departure = new Departure(_cluster.SelfAddress, leases.Store, leases.HeartbeatTimeout);

        // A client-only process never joins, so Akka places no shard, coordinator or singleton on it, and
        // never waits for it.
        Search = new MemberSearch(roster, leases.Store.Keeper);
        if (NodeRuntime.Of(system).IsClientOnly) return;

        NodeRuntime.Of(system).Gate.CloseWhile(() => _membership.Obstacle, () => _membership.HasEnded);
        Departure.AddToShutdown(_cluster, () => IsMember);
        DroppedRequests.ReturnToRegions(system);
        OwnInterests.Of(system);

        // A node under inspection stays out of the roster. If it is isolated, it joins itself, because its
        // startup may call entities, which need a cluster.
        if (!Inspection.IsRunning) _ = RunAsync(new RosterChanges(leases.Store.Client, prefix));
        else if (Inspection.IsIsolated(system)) Node.JoinSelf();
    }

    /// <summary>
    /// Whether this node is currently a member of the Akka cluster. While it is not, its journal writes and
    /// lease acquisitions wait. The check reads the clock, and sends no messages.
    /// </summary>
    public bool IsMember => Obstacle is null;

    internal string? Obstacle => _membership.Obstacle;

    /// <summary>The addresses of the nodes that have registered in the store, but have not joined.</summary>
    internal IEnumerable<Address> Applicants => _membership.Applicants.Select(AkkaNode.AddressOf);

    internal AkkaNode Node { get; }

    internal Departure Departure { get; }

    /// <summary>
    /// Use it only in a client-only process, because a member's membership loop already uses the roster.
    /// </summary>
    internal MemberSearch Search { get; }

    /// <summary>
    /// The default settings for the lease, the resolver, singletons and shards. Add them as a fallback to
    /// your own configuration before you create the actor system.
    /// </summary>
    public static Config DefaultConfiguration() => Defaults;

    /// <summary>Returns the extension of an actor system. The first call starts it.</summary>
    /// <exception cref="RaftConfigurationException">There are mistakes; the message lists them.</exception>
    public static RaftFormation Get(ActorSystem system) =>
        system.WithExtension<RaftFormation, RaftFormationProvider>();

    /// <exception cref="RaftConfigurationException">The actor system cannot use the formation.</exception>
    internal static Akka.Cluster.Cluster CheckedCluster(ActorSystem system)
    {
        var cluster = system.Settings.HasCluster ? Akka.Cluster.Cluster.Get(system) : null;
        var timeout = system.Settings.Config.GetTimeSpan($"{RaftLease.ConfigPath}.heartbeat-timeout");
        var mistake = cluster switch
        {
            null => "akka.actor.provider is not cluster. Set it, or call WithClustering.",
            { Settings.SeedNodes.Count: > 0 } =>
                "akka.cluster.seed-nodes could begin a second cluster. Remove the seed nodes.",
            { SelfAddress.Host: "0.0.0.0" or "[::]" } =>
                $"No other node can reach its address {cluster.SelfAddress}. Set hostname or "
                + "public-hostname in akka.remote.dot-netty.tcp.",
            { DowningProvider: SplitBrainResolverProvider }
                when system.Settings.Config.GetTimeSpan(StableAfter) < timeout =>
                $"{StableAfter} is below the lease's heartbeat-timeout of {timeout.TotalSeconds} s, so the "
                + "resolver could down the only side that reaches the store. Make it at least as long.",
            _ => null,
        };
        SettingRules.Require(
            $"The actor system '{system.Name}'",
            mistake is null ? [.. HiddenDefaults.OfLeases(system.Settings.Config)] : [mistake]);
        return cluster!;
    }

    private static Task AdmissionOf(ActorSystem system)
    {
        var journal = JournalConnection.Of(system, RaftPersistence.JournalPluginId);
        if (!journal.IsConfigured) return Task.CompletedTask;

        RaftPersistence.Get(system);   // The comparison begins with the journal's start.
        return journal.Release.Gate.Admitted;
    }

    private static Config DefaultsOf(string folder) => ConfigurationFactory.FromResource(
        $"RaftAkka.Cluster.{folder}.reference.conf", typeof(RaftFormation).Assembly);

    private async Task RunAsync(RosterChanges changes)
    {
        var quietSince = TimeProvider.System.GetTimestamp();
        while (!_cluster.IsTerminated)
        {
            try
            {
                await _membership.StepAsync().ConfigureAwait(false);
                quietSince = TimeProvider.System.GetTimestamp();
            }
            catch (Exception e) when (TimeProvider.System.GetElapsedTime(quietSince) > WarningInterval)
            {
                quietSince = TimeProvider.System.GetTimestamp();
                _log.Warning(
                    LogId.FormationWaits, "{0} It keeps trying. The store's last error: {1}",
                    Obstacle ?? "This node cannot check the other members.", e.Message);
            }
            catch (Exception e)
            {
                _log.Debug("A step of the formation has failed: {0}", e.Message);
            }

            // A member aligns its steps with the other periodic ticks, so that they share one wake-up.
            var pause =
                IsMember ? TickTimer.UntilNext(MemberInterval, Environment.TickCount64) : JoiningInterval;
            await changes.WaitAsync(pause).ConfigureAwait(false);
        }

        changes.Dispose();

        // Terminating the actor system releases the lease. If the system keeps running, abandon the lease, so
        // that it does not block the next cluster.
        await _cluster.System.WhenTerminated.WaitAsync(ShutdownTimeout)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!_cluster.System.WhenTerminated.IsCompleted) _membership.Abandon();
    }
}

/// <summary>List it in <c>akka.extensions</c> instead of calling <see cref="RaftFormation.Get"/>.</summary>
public sealed class RaftFormationProvider : ExtensionIdProvider<RaftFormation>
{
    /// <inheritdoc/>
    public override RaftFormation CreateExtension(ExtendedActorSystem system)
    {
        ArgumentNullException.ThrowIfNull(system);
        return new RaftFormation(system);
    }
}
