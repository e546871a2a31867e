using Akka.Actor;
using Akka.Configuration;
using RaftAkka.Client;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Settings;

namespace RaftAkka.Compatibility;

/// <summary>Real servers in this process, by the public API that all releases share.</summary>
/// <param name="root">The folder that has each server's data directory, under the server's id.</param>
/// <param name="machine">Creates the state machine.</param>
/// <param name="name">The name of the cluster.</param>
internal sealed class LoopbackCluster(string root, Func<IStateMachine> machine, string name = "released")
    : IAsyncDisposable
{
    private const string ClientSystem = "clients";
    private static readonly TimeSpan WaitMax = TimeSpan.FromMinutes(1);

    private static readonly Config Config = ConfigurationFactory.ParseString("""
        akka.actor.provider = remote
        akka.loglevel = ERROR
        akka.log-dead-letters = off
        akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
        """).WithFallback(ReferenceConfig.Default);

    private readonly Dictionary<string, ActorSystem> _systems = [];
    private readonly SortedDictionary<string, IActorRef> _nodes = new(StringComparer.Ordinal);
    private RaftClient? _client;

    /// <summary>Changes the settings of the servers that start from now on.</summary>
    public Func<RaftNodeSettings, RaftNodeSettings> Tune { get; set; } = settings => settings;

    public string Name => name;

    /// <summary>The ids of the running servers.</summary>
    public IReadOnlyList<string> Servers => [.. _nodes.Keys];

    /// <summary>A lone server has it in its own system, where etcd's passwords do not keep it out.</summary>
    public RaftClient Client => _client ??= NewClient(
        keepAlive: TimeSpan.FromMilliseconds(200), Servers is [var only] ? only : ClientSystem);

    public ActorSystem SystemOf(string server) => _systems.TryGetValue(server, out var system)
        ? system
        : _systems[server] = ActorSystem.Create("raftakka", Config);

    public string DirectoryOf(string server) => Path.Combine(root, server);

    public string AddressOf(string server) =>
        $"127.0.0.1:{((ExtendedActorSystem)SystemOf(server)).Provider.DefaultAddress.Port}";

    public void Start(params string[] servers)
    {
        foreach (var server in servers) Start(server, servers, joins: false);
    }

    public void Join(string server) => Start(server, [.. Servers, server], joins: true);

    public async Task StopAsync(string server)
    {
        await _nodes[server].GracefulStop(WaitMax);
        _nodes.Remove(server);

        // The parent frees the node's name before it answers.
        await SystemOf(server).ActorSelection("/user").ResolveOne(WaitMax);
    }

    public RaftClient NewClient(TimeSpan keepAlive, string system = ClientSystem) =>
        RaftClient.Start(SystemOf(system), new()
        {
            Cluster = new ClusterId(name),
            Seeds = [.. Servers.Select(AddressOf)],
            Timeout = WaitMax,
            KeepAliveInterval = keepAlive,
        });

    /// <summary>Waits until there is a leader, and all servers have applied its whole log.</summary>
    /// <returns>The leader, and the end of its log.</returns>
    public async Task<(ServerId Leader, LogIndex Last)> SettleAsync()
    {
        using var deadline = new CancellationTokenSource(WaitMax);
        while (true)
        {
            var status = await Client.StatusAsync(cancellationToken: deadline.Token);
            var indexes = status.Servers.Where(server => _nodes.ContainsKey($"{server.Server}"))
                .SelectMany(server => new[] { server.Status?.LastIndex, server.Status?.AppliedIndex })
                .ToList();
            if (status.Leader is { } leader && indexes.Count == 2 * _nodes.Count
                && indexes.Distinct().ToList() is [{ } last])
                return (leader, last);
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_client is not null) await _client.DisposeAsync();
        await Task.WhenAll(_systems.Values.Select(system => system.Terminate()));
    }

    private void Start(string server, string[] members, bool joins)
    {
        var settings = new RaftNodeSettings
        {
            Cluster = new ClusterId(name),
            Server = new ServerId(server),
            Members = [.. members.Select(id => new MemberAddress(new ServerId(id), AddressOf(id)))],
            Joins = joins,
            DataDirectory = DirectoryOf(server),
            SegmentBytes = 64 * 1024,
        };
        _nodes[server] = SystemOf(server).ActorOf(RaftNode.Props(Tune(settings), machine), "raft");
    }
}
