using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using RaftAkka.Client;
using RaftAkka.Cluster.Erasing;
using RaftAkka.Cluster.Formation;
using RaftAkka.Cluster.Groups;
using RaftAkka.Cluster.Lifetime;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Cluster.Reporting;
using RaftAkka.Coordination;
using RaftAkka.Coordination.Store;
using RaftAkka.Hosting.Plans;
using RaftAkka.Hosting.Runtime;
using RaftAkka.Hosting.Systems;
using RaftAkka.KeyValue;
using RaftAkka.Persistence;
using RaftAkka.Persistence.Connections;
using RaftAkka.Settings;

namespace RaftAkka.Cluster;

/// <summary>
/// The extension that gives a node its journal, lease, reminders and Akka cluster, from the section
/// <c>akka.raft-cluster</c>. It hosts two Raft groups on one port: the journal, and the store of the leases.
/// </summary>
public sealed class RaftCluster : IExtension
{
    private static readonly Config Defaults = ConfigurationFactory
        .FromResource("RaftAkka.Cluster.Groups.reference.conf", typeof(RaftCluster).Assembly);

    private readonly GroupNode _store;

    // Volatile, because shutdown may read it while the constructor is still starting groups.
    private volatile GroupNode[] _groups = [];

    internal RaftCluster(ExtendedActorSystem system)
    {
        RequireSettings(system);
        if (system.Settings.Setup.Get<SectionCheck>() is { HasValue: true } check)
            check.Value.CheckSources(system, RaftPersistence.JournalPluginId, ClusterPlan.Section);
        var found = system.Settings.Setup.Get<NodeLocation>();
        var files = new ConfigFiles();
        var plan =
            new ClusterPlan(system.Settings.Config, system.Name, found.HasValue ? found.Value : null, files);
        var runtime = NodeRuntime.Of(system);
        runtime.IsClientOnly = plan.IsClientOnly;
        SettingWarnings.Log(system, plan.CheckDirectory());
        var store = plan.PlanStore();
        var defaults = plan.IsEmbedded ? LoneNode.Prepare(system) : Config.Empty;
        var log = Logging.GetLogger(system, typeof(RaftCluster));
        log.Info(
            plan.IsEmbedded ? "This node is alone, with embedded Raft servers."
            : plan.IsListed ? $"This node hosts Raft servers at {plan.Address}."
            : plan.IsClientOnly ? "This process only calls the cluster, and runs none of its work."
            : "This node is a Raft client: it is not in the list of servers, or has no data directory.");

        runtime.OnStop(StopSteps.StopClusterGroups, StopGroupsAsync);
        var journalPlan = plan.PlanJournal(defaults);
        if (!Inspection.IsRunning)
            (journalPlan, store) = ClusterPorts.Check(system, plan, journalPlan, store);
        system.Settings.InjectTopLevelFallback(plan.JournalSection.WithFallback(defaults));
        system.Settings.InjectTopLevelFallback(RaftPersistence.DefaultConfiguration());
        var node = NodePlan.OfJournal(
            RaftPersistence.JournalPluginId, [journalPlan.Server, store.Server], system, files);

        var journal = StartJournal(system, journalPlan.Beside(store).Within(node), files);
        if (!Inspection.IsRunning && !plan.IsEmbedded)
            MissingBackups.Warn(journalPlan.Server, log);

        _store = new GroupNode(system, store.Beside(journalPlan).Within(node), () => new KeyValueMachine());
        _groups = [_store, journal];
        foreach (var server in Servers) runtime.Health.Require(server.Health);

        // The clock check needs a backup target, because only servers that have one report their clocks.
        if (journal is { IsEmbedded: false, Server.Settings: { BackupTarget: not null } own })
            runtime.Health.Add(new ClockCheck(own.Server, journal.Client.AskAsync).FindProblemsAsync);
        var leases = StartLeases(system, plan);
        if (plan.MayFound)
            _ = new GroupFounding(_store.Client, journal, log).RunAsync(leases.Store, plan.ClusterId);
        if (plan.IsListed) _ = LoneLeases.RevokeAsync(leases.Store);
        IsServer = plan.IsEmbedded || plan.IsListed;
        var formation = RaftFormation.Get(system);
        formation.Node.HostsServer = IsServer;
        if (IsServer) runtime.OnStop(StopSteps.AwaitStoppingNodes, formation.Departure.WaitForOthersAsync);
        if (!journal.IsEmbedded) ColdStart.HoldRecoveries(system, journalPlan.Client.Settings.Timeout);
        EraseRelay.Start(system, JournalConnection.Of(system, RaftPersistence.JournalPluginId).Erases);
        RaftReminders.Get(system);   // Delivers reminders, also if no code of this instance asks for it.
        ShardCounts.Of(system).Start();
        ReportActor.Start(system, new InstanceReporter(system, journal.Server?.Settings.Server).ReportAsync);
    }

    /// <summary>Whether this node hosts Raft servers. Otherwise it is a client.</summary>
    public bool IsServer { get; }

    /// <summary>
    /// The client of the lease store, for its status, backups and members. Do not dispose it.
    /// <see cref="RaftPersistence.GetClient"/> returns the journal's client.
    /// </summary>
    public RaftClient StoreClient => _store.Client;

    internal bool IsEmbedded => _store.IsEmbedded;

    internal GroupNode JournalGroup => _groups[^1];

    internal GroupNode LeaseGroup => _store;

    private IEnumerable<HostedGroup> Servers => _groups.Select(group => group.Server).OfType<HostedGroup>();

    /// <summary>
    /// The default settings of all components, which also start this extension. Add them as a fallback to
    /// your own configuration before you create the actor system.
    /// </summary>
    public static Config DefaultConfiguration() => Defaults
        .WithFallback(RaftFormation.DefaultConfiguration())
        .WithFallback(RaftPersistence.DefaultConfiguration());

    /// <summary>Returns the extension of an actor system. The first call starts it.</summary>
    /// <exception cref="RaftConfigurationException">There are mistakes; the message lists them.</exception>
    /// <exception cref="InvalidOperationException">A server cannot start; the message says why.</exception>
    public static RaftCluster Get(ActorSystem system) =>
        system.WithExtension<RaftCluster, RaftClusterProvider>();

    private static void RequireSettings(ActorSystem system)
    {
        var (config, mistakes) = (system.Settings.Config, new List<string>());
        HoconCycles.Refuse(config);
        if (!config.HasPath($"{RaftLease.ConfigPath}.lease-class"))
            mistakes.Add("The defaults are missing. Make RaftCluster.DefaultConfiguration() the fallback.");
        if (GroupPlan.IsSet(config.GetConfig(RaftPersistence.JournalPluginId)))
            mistakes.Add(
                $"{ClusterPlan.Section} already says where the journal is. Remove that from "
                + $"{RaftPersistence.JournalPluginId}, or give your other journal another Identifier.");
        if (system.HasExtension<RaftLeases>() || system.Settings.Setup.Get<LeaseClientSetup>().HasValue)
            mistakes.Add("The lease has another store. Remove its Client, or use only WithRaftFormation.");
        mistakes.AddRange([.. HiddenDefaults.OfJournal(config), .. HiddenDefaults.OfLeases(config)]);
        SettingRules.Require($"The actor system '{system.Name}'", mistakes);
        RaftFormation.CheckedCluster(system);
    }

    private GroupNode StartJournal(ActorSystem system, GroupPlan plan, ConfigFiles files)
    {
        var journal =
            JournalConnection.Of(system, RaftPersistence.JournalPluginId).StartAsPlanned(plan, files);
        _groups = [journal];
        RaftPersistence.Get(system).GetClient();
        return journal;
    }

    private RaftLeases StartLeases(ActorSystem system, ClusterPlan plan)
    {
        var proof = plan.IsListed && _store.Server is not null
            ? DirectoryProof.TryTake(plan.DataDirectory!, plan.Address!)
            : null;
        try
        {
            if (proof is not null) NodeRuntime.Of(system).OnStop(StopSteps.UnlockDirectory, proof.Dispose);
            if (_store.IsEmbedded) RevokeLeasesAsync().GetAwaiter().GetResult();
            return RaftLeases.Start(system, plan.IsEmbedded
                ? new(_store.Client, LoneLeases.Place, LoneLeases.TimeToLive)
                : new(_store.Client, proof?.Place, TimeToLiveMin: TimeSpan.Zero));
        }
        catch (Exception e)
        {
            // Clean up now, because the caller may start again before the failed actor system has terminated.
            var cause = _store.Failure;
            proof?.Dispose();
            StopGroupsAsync().Wait(StopSteps.StopClusterGroups.Limit);
            if (cause is null) throw;
            throw new InvalidOperationException($"The server of the leases has failed: {cause.Message}", e);
        }
    }

    private Task StopGroupsAsync()
    {
        // Releasing the leases has left time for an election. If neither server knows a leader even now, as
        // on the last instance to stop, do not drain: open calls would wait in vain.
        var drains = _groups.Any(group => group.Server is not { View.Leader: null });
        return Task.WhenAll(_groups.Select(group => group.StopAsync(drains)));
    }

    // Only this process can reach an embedded store, so all earlier lease holders are dead, and there is no
    // need to wait for their leases to expire.
    private async Task RevokeLeasesAsync()
    {
        var store = new KeyValueClient(_store.Client);
        while (await store.ListLeasesPageAsync().ConfigureAwait(false) is [_, ..] leases)
            await Task.WhenAll(leases.Select(lease => store.RevokeLeaseAsync(lease.Id)))
                .ConfigureAwait(false);
    }
}

/// <summary>List it in <c>akka.extensions</c> instead of calling <see cref="RaftCluster.Get"/>.</summary>
public sealed class RaftClusterProvider : ExtensionIdProvider<RaftCluster>
{
    /// <inheritdoc/>
    public override RaftCluster CreateExtension(ExtendedActorSystem system)
    {
        ArgumentNullException.ThrowIfNull(system);
        return new RaftCluster(system);
    }
}
