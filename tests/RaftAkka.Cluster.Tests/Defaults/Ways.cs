using System.IO.Pipelines;
using Akka.Actor;
using Akka.Hosting;
using RaftAkka.Coordination;
using RaftAkka.Etcd;
using RaftAkka.Hosting;
using RaftAkka.KeyValue;
using RaftAkka.Persistence;
using RaftAkka.Persistence.Connections;
using RaftAkka.Persistence.Storage;
using RaftAkka.Settings;
using RaftAkka.Testing;
using RaftAkka.Tool.Node;
using RaftAkka.Tool.Output;

namespace RaftAkka.Cluster.Tests.Defaults;

/// <summary>A way of hosting, with only the settings that it cannot do without.</summary>
/// <param name="Name">Its name in the manual.</param>
/// <param name="StartAsync">Returns when it has started, or throws why it has not.</param>
internal sealed record Way(string Name, Func<Site, Task> StartAsync)
{
    /// <summary>The section of the host's configuration that it reads; null if it reads none.</summary>
    public string? Section { get; init; }

    /// <summary>The section of HOCON with its settings.</summary>
    public string Path { get; init; } = "raft";

    /// <summary>Whether it has a port that serves data.</summary>
    public bool Serves { get; init; } = true;

    /// <summary>The HOCON that permits its ports without TLS.</summary>
    public string OptOut { get => field ?? $"{Path}.tls.enabled = off"; init; }

    /// <summary>The HOCON that secures its ports; null if they cannot use a secret.</summary>
    public Func<string, string>? Secured { get; init; }
}

/// <summary>All ways of hosting.</summary>
[Needs(Need.RealTime | Need.Sockets)]
internal static class Ways
{
    private const string Tcp = "akka.remote.dot-netty.tcp";
    private const string OfCluster = "akka.raft-cluster", OfJournal = RaftPersistence.JournalPluginId;
    private const string ClusterOptOut = $"{OfCluster}.require-tls = off";
    private const string EtcdOptOut = "raft.etcd.insecure = on";

    public static IReadOnlyList<Way> All { get; } =
    [
        new("raftakka node", site => StartNodeAsync(site, NodeMachine.Store))
        {
            Section = NodeOverrides.Section, Secured = In("raft"),
        },
        new("raftakka-journal node", site =>
            StartNodeAsync(site, new NodeMachine(() => new JournalMachine(), JournalDefaults.Raft)))
        {
            Section = NodeOverrides.Section, Secured = In("raft"),
        },
        new("raftakka node --etcd", site => StartNodeAsync(site, NodeMachine.Store, site.EtcdAddress))
        {
            Section = NodeOverrides.Section, OptOut = $"raft.tls.enabled = off, {EtcdOptOut}",
        },
        new("a plain ActorSystem", StartPlainAsync) { Secured = In("raft") },
        new("AddRaft", site => site.StartHostAsync(services => services.AddRaft(Store(site))))
        {
            Section = "Raft", Secured = In("raft"),
        },
        new("AddEtcdEndpoint", site => site.StartHostAsync(services => services
            .AddRaft(Store(site) + (options => options.Listen = $"127.0.0.1:{site.Port}"))
            .AddEtcdEndpoint(etcd => etcd.Listen = site.EtcdAddress)))
        {
            Section = "Raft", OptOut = EtcdOptOut,
        },
        new("WithRaft", site => site.StartAkkaAsync(akka => akka.WithRaft(Store(site, false))))
        {
            Section = "Raft", Secured = In("raft"),
        },
        new("WithRaftInSharedSystem", site =>
            site.StartAkkaAsync(akka => akka.WithRaftInSharedSystem(Store(site, false))))
        {
            Secured = WithOurTransport,
        },
        new("WithRaftPersistence", site => site.StartAkkaAsync(akka => akka.WithRaftPersistence(own =>
            (own.DataDirectory, own.Server, own.Members["n1"]) = (site.Data, "n1", site.Address))))
        {
            Path = OfJournal, Secured = In(OfJournal),
        },
        new("WithRaftCluster with a section", site => site.StartAkkaAsync(akka => akka.WithRaftCluster(
            site.Configuration(
                $"RaftCluster:DataDirectory={site.Data}", $"RaftCluster:Servers={site.Address}"),
            "RaftCluster")))
        {
            Section = "RaftCluster", Path = OfCluster, OptOut = ClusterOptOut, Secured = In(OfCluster),
        },
        new("WithRaftCluster with servers", site =>
            site.StartAkkaAsync(akka => akka.WithRaftCluster(site.Data, site.Address)))
        {
            Path = OfCluster, OptOut = ClusterOptOut, Secured = In(OfCluster),
        },
        new("WithRaftCluster as a client", site =>
            site.StartAkkaAsync(akka => akka.WithRaftCluster(options => options.Servers.Add(site.Address))))
        {
            Path = OfCluster, OptOut = ClusterOptOut, Secured = In(OfCluster),
        },
        new("RaftCluster.DefaultConfiguration", StartExtensionAsync)
        {
            Path = OfCluster, OptOut = ClusterOptOut, Secured = WithOurTransport,
        },
        new("WithRaftCluster alone", site => site.StartAkkaAsync(akka => akka.WithRaftCluster(site.Data)))
        {
            Path = OfCluster, Serves = false,
        },
        new("WithRaftPersistence embedded", site =>
            site.StartAkkaAsync(akka => akka.WithRaftPersistence(site.Data)))
        {
            Path = OfJournal, Serves = false,
        },
        new("AddRaftClient", site => site.StartHostAsync(services => services.AddRaftClient(options =>
        {
            options.Cluster = "shop";
            options.Seeds.Add(site.Address);
        })))
        {
            Section = "Raft:Client", Serves = false,
        },
        new("WithRaftLease", site => site.StartAkkaAsync(akka => akka
            .AddHocon($"raft {{ cluster-id = shop, servers = \"{site.Address}\" }}", HoconAddMode.Append)
            .WithRaftLease(new RaftLeaseOption())))
        {
            Serves = false,
        },
    ];

    public static Way Named(string name) => All.Single(way => way.Name == name);

    private static Func<string, string> In(string path) => secret => $"{path}.secret = {secret}";

    private static string WithOurTransport(string secret) =>
        $"raft.secret = {secret}, {Tcp}.transport-class = \"RaftAkka.Tcp.TcpTransport, RaftAkka\"";

    private static Action<RaftOptions> Store(Site site, bool hasHocon = true) => options =>
        (options.ConfigFile, options.StateMachine) = (site.WriteFile(hasHocon), () => new KeyValueMachine());

    private static async Task StartNodeAsync(Site site, NodeMachine machine, string? etcd = null)
    {
        var (stop, output) = (new CancellationTokenSource(), new Pipe());
        var console = new ToolConsole(Stream.Null, output.Writer.AsStream(), Stream.Null);
        var running = Task.Run(() => new NodeRunner(console, stop.Token) { Machine = machine }.RunAsync(
            new NodeArguments(site.WriteFile(), null, null, null, StopOnInputEnd: false)
            {
                Configuration = site.Configuration(),
                Etcd = etcd,
                LogFormat = LogFormat.Text,
                LogLevel = Akka.Event.LogLevel.ErrorLevel,
            }));
        site.OnStop(() => Task.WhenAll(stop.CancelAsync(), Task.WhenAny(running)));

        // Its only output is the line that says that it is ready.
        await await Task.WhenAny(running, output.Reader.ReadAsync().AsTask()).WaitAsync(Patience.Limit);
    }

    private static async Task StartPlainAsync(Site site)
    {
        var system = site.CreateSystem(
            "raftakka", $"{site.Server}\n{Tcp} {{ hostname = \"{site.Host}\", port = {site.Port} }}",
            ReferenceConfig.Node);
        var settings = RaftConfiguration.NodeSettings(system.Settings.Config, "The HOCON");
        var outcome = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var listener = system.ActorOf(Props.Create(() => new StartListener(outcome)));
        system.EventStream.Subscribe(listener, typeof(RaftNodeReady));
        system.EventStream.Subscribe(listener, typeof(RaftNodeFailed));
        system.ActorOf(RaftNode.Props(settings, () => new KeyValueMachine()), "raft");
        await outcome.Task.WaitAsync(Patience.Limit);
    }

    private static Task StartExtensionAsync(Site site)
    {
        site.CreateSystem(
            "shop",
            $$"""
            akka.actor.provider = cluster, {{Tcp}} { hostname = "{{site.Host}}", port = 0 }
            {{OfCluster}} { servers = "{{site.Address}}", data-directory = {{HoconPath.Quoted(site.Data)}} }
            """,
            RaftCluster.DefaultConfiguration());
        return Task.CompletedTask;
    }

    private sealed class StartListener(TaskCompletionSource outcome) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            if (message is RaftNodeFailed failed) outcome.TrySetException(failed.Cause);
            else outcome.TrySetResult();
        }
    }
}
