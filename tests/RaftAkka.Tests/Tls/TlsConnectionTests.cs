using System.Net.Sockets;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Remote;
using RaftAkka.Tests.Support;

namespace RaftAkka.Tests.Tls;

/// <summary>Which processes connect with mutual TLS, and what a refused one does to the others: nothing.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class TlsConnectionTests() : PatientTestKit("akka { loglevel = WARNING, stdout-loglevel = OFF }")
{
    private const string Host = "localhost";
    private const string Server = "raftakka";
    private const string Client = "client";

    private static readonly byte[] HandshakeHeader = [0x16, 3, 1, 4, 0];

    private readonly CertificateFolder _certificates = new();
    private readonly List<ActorSystem> _systems = [];

    [Fact]
    public void Messages_of_every_size_arrive_in_both_directions()
    {
        var server = StartServer();

        ExpectAnswers(Start(Client, "ann", []), server);
        ExpectAnswers(Start(Server, "n2", [Host]), server);   // Another server.
    }

    [Fact]
    public void An_expired_certificate_is_refused_and_others_are_still_served() =>
        Refuses("is not trusted: ", () =>
        {
            _certificates.Issue("old", [], DateTimeOffset.UtcNow.AddDays(-30), TimeSpan.FromDays(10));
            return Start(Client, _certificates.Settings("old"));
        });

    [Fact]
    public void A_certificate_of_another_CA_is_refused_and_others_are_still_served()
    {
        using var others = new CertificateFolder();
        others.Issue("eve", [Host]);

        Refuses("is not trusted: ", () => Start(Client, others.Settings("eve", trusts: _certificates)));
    }

    [Fact]
    public void A_revoked_certificate_is_refused_and_others_are_still_served()
    {
        _certificates.Issue("lost", []);
        _certificates.Revoke("lost");

        Refuses("is revoked", () => Start(Client, _certificates.Settings("lost")));
    }

    [Theory, InlineData("ann", "from"), InlineData("n1", "to")]
    public void A_revoked_certificate_loses_its_open_connection(string revoked, string direction)
    {
        var (server, client) = (StartServer(), Start(Client, "ann", []));
        ExpectAnswers(client, server);
        var judge = revoked == "ann" ? server : client;
        var losses = CreateTestProbe();
        judge.EventStream.Subscribe(TestActor, typeof(Warning));
        judge.EventStream.Subscribe(losses, typeof(DisassociatedEvent));

        _certificates.Revoke(revoked);

        FishForMessage(message => $"{(message as Warning)?.Message}" is var text
            && text.StartsWith($"The connection {direction} ", StringComparison.Ordinal)
            && text.Contains($"was closed: its certificate (CN={revoked}, ", StringComparison.Ordinal));
        losses.ExpectMsg<DisassociatedEvent>(Patience.Limit);
    }

    [Fact]
    public void A_process_without_TLS_is_refused_and_others_are_still_served() =>
        Refuses("TLS", () => Start(Client, ""));

    // With it, a client could get what is meant for a server, and speak for one.
    [Fact]
    public void A_server_cannot_use_a_clients_certificate()
    {
        Refuses("does not name that host", () => Start(Server, "ann", []));

        var client = Start(Client, "bea", []);
        client.EventStream.Subscribe(TestActor, typeof(AssociationErrorEvent));
        client.ActorSelection(PathTo(Start(Server, "cid", []))).Tell("hello");
        FishForMessage(
            message => message is AssociationErrorEvent failed
                && failed.Cause.ToString().Contains("its certificate (CN=cid, ", StringComparison.Ordinal),
            Patience.Limit);
    }

    // Clients listen, too, and would send their requests to the latest connection from a server's address.
    [Fact]
    public void Towards_a_client_a_server_needs_a_certificate_for_its_host()
    {
        var client = Start(Client, "ann", [Host]);
        client.EventStream.Subscribe(TestActor, typeof(Warning));

        Start(Server, "bea", []).ActorSelection(PathTo(client)).Tell("hello");

        FishForWarning("its certificate (CN=bea) does not name that host");
    }

    // Otherwise the server would send the answers for one client to the other.
    [Fact]
    public void The_address_of_a_connected_client_cannot_be_claimed_with_another_certificate()
    {
        const string Translated = "\nakka.remote.dot-netty.tcp { public-hostname = \"10.9.9.9\", public-port = 4711 }";
        _certificates.Issue("ann", []);
        _certificates.Issue("bea", []);
        var server = StartServer();
        var ann = Start(Client, _certificates.Settings("ann") + Translated);
        ExpectAnswers(ann, server);
        server.EventStream.Subscribe(TestActor, typeof(Warning));

        Start(Client, _certificates.Settings("bea") + Translated).ActorSelection(PathTo(server)).Tell("hello");

        FishForWarning("connected with another certificate (CN=ann)");
        server.EventStream.Unsubscribe(TestActor);
        ExpectAnswers(ann, server);
    }

    [Fact]
    public void A_process_with_tls_does_not_talk_to_one_without()
    {
        var client = Start(Client, "ann", []);
        client.EventStream.Subscribe(TestActor, typeof(AssociationErrorEvent));

        client.ActorSelection(PathTo(Start(Server, ""))).Tell("hello");

        FishForMessage(
            message => message is AssociationErrorEvent failed
                && failed.Cause.ToString().Contains("does not use TLS", StringComparison.Ordinal),
            Patience.Limit);
    }

    [Fact]
    public async Task Invalid_handshakes_do_not_block_other_clients()
    {
        var server = StartServer();
        var port = ((ExtendedActorSystem)server).Provider.DefaultAddress.Port!.Value;
        var random = new Random(7);
        var strangers = Enumerable.Range(0, 100).Select(_ => new TcpClient()).ToList();
        foreach (var stranger in strangers)
        {
            var bytes = new byte[random.Next(1, 2000)];
            random.NextBytes(bytes);
            if (random.Next(2) == 0) HandshakeHeader.AsSpan(0, Math.Min(HandshakeHeader.Length, bytes.Length)).CopyTo(bytes);
            await stranger.ConnectAsync("127.0.0.1", port);
            await stranger.GetStream().WriteAsync(bytes);
        }

        ExpectAnswers(Start(Client, "good", []), server);
        strangers.ForEach(stranger => stranger.Dispose());
    }

    private void Refuses(string reason, Func<ActorSystem> start)
    {
        var server = StartServer();
        server.EventStream.Subscribe(TestActor, typeof(Warning));

        start().ActorSelection(PathTo(server)).Tell("hello");

        FishForWarning(reason);
        server.EventStream.Unsubscribe(TestActor);
        ExpectAnswers(Start(Client, "good", []), server);
    }

    private void FishForWarning(string text) =>
        FishForMessage(message => $"{(message as Warning)?.Message}".Contains(text, StringComparison.Ordinal));

    private void ExpectAnswers(ActorSystem from, ActorSystem to)
    {
        var requester = from.ActorOf(Props.Create(() => new Requester(TestActor)));
        foreach (var size in (int[])[1, 1_000, 1_000_000])
        {
            from.ActorSelection(PathTo(to)).Tell(new string('x', size), requester);
            FishForMessage(message => message is string { Length: var length } && length == size);
        }
    }

    private ActorSystem StartServer()
    {
        var server = Start(Server, "n1", [Host]);
        server.ActorOf(Props.Create(() => new Echo()), "echo");
        return server;
    }

    private ActorSystem Start(string name, string certificate, string[] hosts)
    {
        _certificates.Issue(certificate, hosts);
        return Start(name, _certificates.Settings(certificate));
    }

    private ActorSystem Start(string name, string tls)
    {
        var system = ActorSystem.Create(name, ConfigurationFactory.ParseString(
            $$"""
            akka {
              actor.provider = remote
              loglevel = WARNING
              stdout-loglevel = OFF
              remote.dot-netty.tcp { hostname = {{Host}}, port = 0 }
              coordinated-shutdown.run-by-actor-system-terminate = off
              coordinated-shutdown.terminate-actor-system = off
            }
            {{tls}}
            """).WithFallback(PatientRemoting.Default));
        _systems.Add(system);
        return system;
    }

    private static string PathTo(ActorSystem system) =>
        $"{new RootActorPath(((ExtendedActorSystem)system).Provider.DefaultAddress)}user/echo";

    protected override void AfterAll()
    {
        foreach (var system in _systems) Shutdown(system, Patience.Limit);
        base.AfterAll();
        _certificates.Dispose();
    }

    private sealed class Echo : UntypedActor
    {
        protected override void OnReceive(object message) => Sender.Tell(message);
    }

    private sealed class Requester(IActorRef to) : UntypedActor
    {
        protected override void OnReceive(object message) => to.Tell(message);
    }
}
