using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Configuration;
using Akka.DependencyInjection;
using Akka.Event;
using Akka.Persistence;
using Microsoft.Extensions.DependencyInjection;
using RaftAkka.Client;
using RaftAkka.Hosting.Plans;
using RaftAkka.Hosting.Runtime;
using RaftAkka.Hosting.Systems;
using RaftAkka.Memory;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Entities;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Purging;
using RaftAkka.Persistence.Storage;
using RaftAkka.Persistence.Wire;
using RaftAkka.Settings;
using RaftAkka.Telemetry;

namespace RaftAkka.Persistence.Connections;

/// <summary>
/// One journal of an application. Its journal plugin, snapshot store and read journal share it. It starts
/// with its first use, and stops with the application's actor system.
/// </summary>
internal sealed class JournalConnection(ExtendedActorSystem application, string plugin)
{
    // Long enough for an election, and short enough for the caller of a health check.
    private static readonly TimeSpan HealthTimeout = TimeSpan.FromSeconds(2);

    private static readonly byte[] Ping = new PingJournal().Encode();
    private static readonly byte[] WriteProbe = new ProbeWrite().Encode();

    private readonly Lock _starting = new();
    private volatile Started? _started;

    /// <summary>
    /// The journal's client. A failed start is retried on each access, because its cause may be temporary.
    /// </summary>
    public JournalClient Client => Start().Client;

    /// <summary>The client of the journal's servers, for their status.</summary>
    public RaftClient Raft => Start().Host.Client;

    /// <summary>The journal's server in this process; null if there is none.</summary>
    public IRaftServer? Server => Start().Host.Server;

    /// <summary>Null without a server in this process.</summary>
    public LocalReplica? Replica => Start().Replica;

    /// <summary>Says whether this release may run on the journal.</summary>
    public JournalRelease Release { get; } = new(application, plugin);

    public SkippedSnapshots Skipped { get; } = new();

    /// <summary>A test may replace this with a watcher that detects no erasures.</summary>
    public EraseWatch Erases
    {
        get => LazyInitializer.EnsureInitialized(ref field, () => new EraseWatch(application, () => Client));
        set;
    }

    /// <summary>
    /// For each aggregate class registered in this process, a function that returns the options for erasing
    /// one of its ids.
    /// </summary>
    public ConcurrentBag<Func<string, EraseOptions?>> AggregateErases { get; } = [];

    /// <summary>Null unless this node's recoveries wait for the journal's first answer.</summary>
    public HeldRecoveries? HeldRecoveries { get; set; }

    /// <summary>Whether the settings say where the journal is.</summary>
    public bool IsConfigured => _started is not null || GroupPlan.IsSet(Settings.GetConfig(plugin));

    private Config Settings => application.Settings.Config;

    /// <param name="system">The application's actor system.</param>
    /// <param name="plugin">The path of the journal's section.</param>
    public static JournalConnection Of(ActorSystem system, string plugin) =>
        ((Connections)system.RegisterExtension(new Provider())).Of(plugin);

    /// <summary>
    /// Whether the read-back check is on. True before the start, when nothing is stored yet.
    /// </summary>
    public bool ReadsBack() => _started?.ReadsBack ?? true;

    /// <summary>The serializers for a part that stores events or messages.</summary>
    /// <param name="section">The plugin's section, with Akka's defaults.</param>
    public Payloads NewPayloads(Config section) =>
        Payloads.Of(application, plugin, section, ReadsBack, Release.Written);

    /// <summary>
    /// Starts the journal from a plugin's constructor, and only logs a failure. If the constructor threw,
    /// actors would wait for a dead plugin instead of getting the error from their first call.
    /// </summary>
    /// <param name="waits">Whether to wait for an embedded server.</param>
    public JournalConnection StartOrLog(bool waits = false)
    {
        try
        {
            if (waits) StartAndWait();
            else Start();
        }
        catch (ObjectDisposedException)
        {
            // The application is shutting down.
        }
        catch (Exception e)
        {
            Logging.GetLogger(application, typeof(JournalConnection))
                .Error(LogId.JournalNotStarted, e, "The journal {0} did not start: {1}", plugin, e.Message);
        }

        return this;
    }

    /// <summary>
    /// Waits until an embedded server is ready, so that its startup does not use up the first call's timeout.
    /// Does not wait for a cluster, which may need nodes that start later.
    /// </summary>
    /// <exception cref="InvalidOperationException">The embedded server has failed.</exception>
    public RaftClient StartAndWait()
    {
        var (host, client, _) = Start();
        try
        {
            if (host.IsEmbedded) client.QueryAsync(new PingJournal(), default).GetAwaiter().GetResult();
        }
        catch (QueryFailedException)
        {
            // The server is slow to start, perhaps restoring a backup. Calls wait for it as for any server.
        }

        return host.Client;
    }

    /// <summary>Starts the journal for a node that has resolved its settings and will also stop it.</summary>
    public GroupNode StartAsPlanned(GroupPlan plan, ConfigFiles files)
    {
        lock (_starting)
            return (_started ??= Inspection.IsRunning ? StartTemporary() : StartHost(plan, files)).Host;
    }

    public async Task<PersistenceHealthCheckResult> CheckHealthAsync(CancellationToken token)
    {
        try
        {
            var (host, client, _) = Start();
            client.RefuseUnlessAllowed(new ProbeWrite());
            var finding = await ProbeAsync(host.Client, token).ConfigureAwait(false);
            if (host.Failure is { } cause)
                return new(
                    PersistenceHealthStatus.Degraded,
                    $"The server in this process has failed: {cause.Message}", cause);

            await client.PassAsync(Release.Gate, token).ConfigureAwait(false);
            var report = await host.WarningsAsync(token).ConfigureAwait(false);
            return new(
                report.IsDegraded ? PersistenceHealthStatus.Degraded : PersistenceHealthStatus.Healthy,
                string.Join(' ', report.Texts.Prepend(finding)));
        }
        catch (ReleaseRefusedException e)
        {
            return new(PersistenceHealthStatus.Unhealthy, e.Message);
        }
        catch (Exception e)
        {
            var cause = _started?.Host.Failure ?? e;
            return new(
                PersistenceHealthStatus.Unhealthy, $"The journal cannot write: {cause.Message}", cause);
        }
    }

    private static async Task<string> ProbeAsync(RaftClient client, CancellationToken token)
    {
        try
        {
            await client.ExecuteAsync(WriteProbe, HealthTimeout, token).ConfigureAwait(false);
            return "A majority of the journal's servers writes.";
        }
        catch (NotPermittedException)
        {
            await client.QueryAsync(Ping, HealthTimeout, token).ConfigureAwait(false);
            return "A majority of the journal's servers answers. This client may not test a write.";
        }
    }

    private Started Start()
    {
        if (_started is { } started) return started;

        lock (_starting) return _started ??= StartFromSettings();
    }

    private Started StartFromSettings()
    {
        var started = Inspection.IsRunning ? StartTemporary() : StartConfigured();
        try
        {
            var runtime = NodeRuntime.Of(application);
            runtime.OnStop(StopSteps.StopJournals, () => started.Host.StopAsync());
            runtime.HoldHostForJournals();
            return started;
        }
        catch (InvalidOperationException e)
        {
            throw new ObjectDisposedException("The application's actor system has terminated.", e);
        }
    }

    private Started StartConfigured()
    {
        var files = new ConfigFiles();
        var plan = GroupPlan.Read(Settings, plugin, files);
        var node = NodePlan.OfJournal(plugin, [plan.Server], application, files);
        if (!plan.IsEmbedded) plan = JournalPorts.Check(application, plugin, plan);
        return StartHost(
            plan.Within(node), files, plan.IsEmbedded ? EmbeddedInCluster.Of(application, plugin) : null);
    }

    // A temporary journal's writes do not wait for cluster membership, nor its deletes for views.
    private Started StartTemporary()
    {
        var plan = TemporaryJournal.Plan(application, plugin);
        var host = new GroupNode(application, plan, () => new JournalMachine(), JournalMemory.Share);
        var client =
            new JournalClient(host.Client, () => host.Failure) { Refusal = TemporaryJournal.RefusalOf };
        Release.Gate.Admit();
        return new Started(host, client, plan.ReadsBack);
    }

    private Started StartHost(GroupPlan plan, ConfigFiles files, EmbeddedInCluster? guard = null)
    {
        SettingRules.Require(
            $"The actor system '{application.Name}'", [.. UnusedAdapters.Mistakes(Settings, plugin)]);
        if (plan.Server?.Settings.DataDirectory is { } directory)
            SettingWarnings.Log(application, NearbyJournals.Check(
                GroupPlan.Owner(plugin), directory, GroupPlan.DirectoriesIn(Settings, files)));

        var isTool = application.Settings.Setup.Get<OfflineToolSetup>().HasValue;
        var feed = new ReplicaFeed();
        var host = new GroupNode(
            application, plan, () => new JournalMachine { KeepsLayout = isTool, Feed = feed },
            JournalMemory.Share, isTool ? null : new AutomaticPurge().OnNodeEvent);
        Func<Exception?>? failure = plan.IsEmbedded ? () => host.Failure : null;
        var gate = NodeRuntime.Of(application).Gate;
        var gated = new GatedClient(host.Client, gate, plan.Client.Settings.Timeout);
        var client = new JournalClient(gated, failure, permit: gate)
        {
            Refusal = _ => guard?.Refusal,
            Release = Release.Gate,
            VerdictTimeout = plan.Client.Settings.Timeout,
        };
        if (application.Settings.Setup.Get<DependencyResolverSetup>().HasValue)
            client.Deletes.Expect(HostedViews);
        if (isTool) Release.Gate.Admit();
        else Release.Start(new JournalClient(host.Client, failure), plan);
        return new Started(host, client, plan.ReadsBack)
        {
            Replica = host.Server is { } server ? new LocalReplica(server, feed) : null,
        };
    }

    private IEnumerable<HostedView> HostedViews() => ApplicationSystem.ServicesOf(application)
        .GetServices<HostedView>().Where(view => view.JournalPluginId == plugin);

    private sealed record Started(GroupNode Host, JournalClient Client, bool ReadsBack)
    {
        public LocalReplica? Replica { get; init; }
    }

    private sealed class Connections(ExtendedActorSystem system) : IExtension
    {
        private readonly Dictionary<string, JournalConnection> _byPlugin = new(StringComparer.Ordinal);

        public JournalConnection Of(string plugin)
        {
            lock (_byPlugin)
                return _byPlugin.GetValueOrDefault(plugin) ?? (_byPlugin[plugin] = new(system, plugin));
        }
    }

    private sealed class Provider : ExtensionIdProvider<Connections>
    {
        public override Connections CreateExtension(ExtendedActorSystem system) => new(system);
    }
}
