using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Configuration;
using Akka.Remote;
using RaftAkka.Client;
using RaftAkka.KeyValue;
using RaftAkka.KeyValue.Data;
using RaftAkka.Sessions;
using RaftAkka.Settings;
using RaftAkka.Tcp;
using RaftAkka.Testing;
using RaftAkka.Testing.Network;
using RaftAkka.Tests.Tls;
using RaftAkka.Tool.Up;

namespace RaftAkka.Tests.Tcp;

/// <summary>
/// A whole server, and a client whose network changes. The server's side of the old connection stays open,
/// and no timeout ends it. tests/campaigns/operations/roaming.sh changes real addresses.
/// </summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class RoamingClientTests : PatientTestKit
{
    private static readonly ClusterId Cluster = new("demo");

    private readonly CertificateFolder _files = new();
    private readonly List<ActorSystem> _systems = [];
    private readonly IReadOnlyList<int> _ports = FreePorts.Find(3);
    private readonly TaskCompletionSource _oldConnectionEnds = new();
    private readonly TcpForwarder _network;

    public RoamingClientTests()
        : base("akka { loglevel = OFF, stdout-loglevel = OFF }") =>
        _network = new TcpForwarder(IPAddress.Loopback, _ports[0], target: _ports[1]);

    private string Address => $"127.0.0.1:{_ports[0]}";

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_watch_and_commands_go_on_while_the_old_connection_looks_open(bool hasTls)
    {
        _files.Issue("n1", ["127.0.0.1"]);
        _files.Issue("app", []);
        StartServer(hasTls ? _files.Settings("n1") : "");
        await using var client = StartOwnClient(hasTls ? _files.Settings("app") : "");
        var store = new KeyValueClient(client);
        var first = (await store.PutAsync("key", "before")).ModRevision;
        await using var watch = store.WatchAsync(KeyRange.All, from: first).GetAsyncEnumerator();
        await watch.MoveNextAsync();
        var next = watch.MoveNextAsync().AsTask();

        _network.CutCallersOnly(_oldConnectionEnds.Task);
        var second = (await store.PutAsync("key", "after")).ModRevision;

        Assert.True(await next.WaitAsync(Patience.Limit));
        Assert.Equal((first + 1, first + 1), (second, watch.Current.Revision));
    }

    // Akka only reads its new connection, and the address in its handshake leads nowhere.
    [Fact]
    public async Task A_client_in_the_applications_system_is_answered_once_the_old_connection_ends()
    {
        var server = StartServer();
        var application = Start("shop", $"akka.remote.dot-netty.tcp.public-port = {_ports[2]}");
        await using var client = RaftClient.Start(
            application, new() { Cluster = Cluster, Seeds = [Address], Timeout = Patience.Limit });
        var store = new KeyValueClient(client);
        var first = (await store.PutAsync("key", "before")).ModRevision;
        server.EventStream.Subscribe(TestActor, typeof(AssociatedEvent));

        _network.CutCallersOnly(_oldConnectionEnds.Task);
        var put = store.PutAsync("key", "after");
        await ExpectMsgAsync<AssociatedEvent>();
        _oldConnectionEnds.SetResult();

        Assert.Equal(first + 1, (await put).ModRevision);
    }

    [Fact]
    public async Task Clients_have_different_names_and_count_for_the_host_that_they_come_from()
    {
        var server = StartServer();
        server.EventStream.Subscribe(TestActor, typeof(AssociatedEvent));
        await using var ann = StartOwnClient();
        await using var bea = StartOwnClient();

        await new KeyValueClient(ann).PutAsync("ann", "here");
        await new KeyValueClient(bea).PutAsync("bea", "here");

        var one = (await ExpectMsgAsync<AssociatedEvent>()).RemoteAddress;
        await FishForMessageAsync<AssociatedEvent>(other => other.RemoteAddress.Host != one.Host);
        var hosts = await server.ActorSelection("/user/raft/sessions")
            .Ask<KeyValuePair<string, int>[]>(new CountClientsByHost(), Patience.Limit);
        Assert.Equal(KeyValuePair.Create("127.0.0.1", 2), Assert.Single(hosts));
    }

    [Theory]
    [InlineData(null, false)]
    [InlineData("127.0.0.1", true)]
    public void A_client_listens_only_on_request(string? host, bool listens)
    {
        var config = ConfigurationFactory.ParseString(ClientSystem.AddressHocon(host));

        Assert.Equal(listens, TcpSettings.From(config.GetConfig("akka.remote.dot-netty.tcp")).Listens);
    }

    [FactOn(Systems.WithLoopbackRange)]
    public void A_route_has_changed_if_a_new_connection_would_have_another_source()
    {
        using var usual = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        using var former = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        former.Bind(IPEndPoint.Parse("127.0.0.2:0"));

        usual.Connect(IPAddress.Loopback, _ports[0]);
        former.Connect(IPAddress.Loopback, _ports[0]);

        Assert.False(RoamingConnection.HasNewRoute(usual));
        Assert.True(RoamingConnection.HasNewRoute(former));
    }

    protected override void AfterAll()
    {
        _oldConnectionEnds.TrySetResult();
        foreach (var system in _systems) Shutdown(system, Patience.Limit);
        _network.Dispose();
        _files.Dispose();
        base.AfterAll();
    }

    private RaftClient StartOwnClient(string tls = "") => RaftClient.StartBeside(Sys, $$"""
        {{tls}}
        raft { cluster-id = demo, client.seeds = ["{{Address}}"], {{Patience.Calls}} }
        """);

    private ActorSystem StartServer(string tls = "")
    {
        var system = Start("raftakka", $$"""
            raft.tls.enabled = off
            {{tls}}
            raft.tls.access = [{ names = ["CN=app"], roles = [read, write] }]
            akka.remote.transport-failure-detector.acceptable-heartbeat-pause = 1 h
            akka.remote.dot-netty.tcp { port = {{_ports[1]}}, public-port = {{_ports[0]}} }
            """);
        var server = new ServerId("n1");
        var settings = new RaftNodeSettings
        {
            Cluster = Cluster,
            Server = server,
            Members = [new MemberAddress(server, Address)],
            DataDirectory = _files["data"],
        };
        system.ActorOf(RaftNode.Props(settings, () => new KeyValueMachine()), "raft");
        return system;
    }

    private ActorSystem Start(string name, string settings)
    {
        var config = ConfigurationFactory.ParseString(settings).WithFallback("""
            akka { actor.provider = remote, loglevel = OFF, stdout-loglevel = OFF }
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
            """);
        config = config.WithFallback(Patience.Akka).WithFallback(ReferenceConfig.Default);
        _systems.Add(ActorSystem.Create(name, config));
        return _systems[^1];
    }
}
