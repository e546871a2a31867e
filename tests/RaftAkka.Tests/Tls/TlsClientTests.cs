using System.Net;
using Akka.Actor;
using Akka.Configuration;
using RaftAkka.Client;
using RaftAkka.Hosts;
using RaftAkka.KeyValue;
using RaftAkka.Settings;
using RaftAkka.Testing;
using RaftAkka.Testing.Network;
using RaftAkka.Tool.Up;

namespace RaftAkka.Tests.Tls;

/// <summary>A whole server and its client, with a host name and an intermediate CA.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class TlsClientTests : IAsyncLifetime, IDisposable
{
    private const string Host = "localhost";

    private static readonly ClusterId Cluster = new("demo");
    private static readonly TimeSpan Briefly = TimeSpan.FromMilliseconds(50);

    private readonly CertificateFolder _files = new();
    private readonly List<ActorSystem> _systems = [];
    private readonly IReadOnlyList<int> _ports = FreePorts.Find(2);
    private readonly TcpForwarder _network;

    public TlsClientTests()
    {
        _network = new TcpForwarder(IPAddress.Loopback, _ports[0], target: _ports[1]);
        _files.Issue("n1", [Host]);
        _files.Issue("app", []);
    }

    private string Address => $"{Host}:{_ports[0]}";

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => Task.WhenAll(_systems.Select(system => system.Terminate()));

    public void Dispose()
    {
        _network.Dispose();
        _files.Dispose();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_client_is_served_again_after_an_outage(bool trustsRoot)
    {
        _files.Trust(trustsRoot ? _files.Root : _files.Issuing);
        var server = new ServerId("n1");
        var settings = new RaftNodeSettings
        {
            Cluster = Cluster,
            Server = server,
            Members = [new MemberAddress(server, Address)],
            DataDirectory = _files["data"],
        };
        StartServerSystem().ActorOf(RaftNode.Props(settings, () => new KeyValueMachine()), "raft");
        await using var client = StartClient(Start("client", _files.Settings("app")));
        var store = new KeyValueClient(client);
        await store.PutAsync("key", "before");
        var connections = _network.Connections;

        _network.Cut();
        await store.PutAsync("key", "after");

        Assert.True(_network.Connections > connections);
    }

    [Theory]
    [InlineData("the server's host", "it names n9.example.com")]
    [InlineData("the client's chain", "app.pem has a chain that ends at the issuer CN=issuing")]
    [InlineData("no TLS", "It may need TLS, which is off here")]
    public async Task Every_kind_of_call_says_why_it_cannot_connect(string mistake, string cause)
    {
        if (mistake == "the server's host") _files.Issue("n1", ["n9.example.com"]);
        if (mistake == "the client's chain") _files.Issue("app", [], withIssuer: false);
        StartServerSystem();
        var system = Start("client", mistake == "no TLS" ? "" : _files.Settings("app"));
        await using var client = StartClient(system);
        await Within.Eventually(
            cause, () => RaftHost.Of(system).Dials.NoteOn(Address).Contains(cause, StringComparison.Ordinal));

        Task[] calls =
        [
            client.ExecuteAsync(new byte[1], Briefly), client.QueryAsync(new byte[1], Briefly),
            client.TakeSnapshotAsync(Address, Briefly),
            client.BackupAsync(Address, _files["backup"], idleTimeout: Briefly),
            new RaftAdminClient(client).MembersAsync(Briefly),
        ];
        var status = await client.StatusAsync(Briefly);
        var errors = await Task.WhenAll(calls.Select(call => Assert.ThrowsAnyAsync<Exception>(() => call)));

        Assert.Contains(cause, Assert.Single(status.Servers).Problem, StringComparison.Ordinal);
        Assert.All(errors, error => Assert.Contains(cause, error.Message, StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_client_with_Akkas_transport_says_why_it_cannot_connect()
    {
        var system = Start("client", """
            akka.remote.dot-netty.tcp {
              transport-class = "Akka.Remote.Transport.DotNetty.TcpTransport, Akka.Remote"
            }
            """);
        var closed = $"127.0.0.1:{_ports[1]}";
        await using var client = RaftClient.Start(system, new() { Cluster = Cluster, Seeds = [closed] });
        await Within.Eventually("a failed dial", () => RaftHost.Of(system).Dials.At(closed) is not null);

        var error = await Assert.ThrowsAnyAsync<Exception>(() => client.QueryAsync(new byte[1], Briefly));

        Assert.Matches($"cannot connect to {closed}: .*refused", error.Message);
    }

    private RaftClient StartClient(ActorSystem system) => RaftClient.Start(
        system, new RaftClientSettings { Cluster = Cluster, Seeds = [Address], Timeout = Patience.Limit });

    private ActorSystem StartServerSystem() => Start("raftakka", $$"""
        {{_files.Settings("n1")}}
        raft.tls.access = [{ names = ["CN=app"], roles = [read, write] }]
        akka.remote.dot-netty.tcp { port = {{_ports[1]}}, public-port = {{_ports[0]}} }
        """);

    private ActorSystem Start(string name, string settings)
    {
        var config = ConfigurationFactory.ParseString(settings).WithFallback($$"""
            akka { actor.provider = remote, loglevel = OFF, stdout-loglevel = OFF }
            akka.remote.dot-netty.tcp { hostname = {{Host}}, port = 0 }
            """);
        config = config.WithFallback(Patience.Akka).WithFallback(ReferenceConfig.Default);
        _systems.Add(ActorSystem.Create(name, config));
        return _systems[^1];
    }
}
