using Akka.Actor;
using Akka.Configuration;
using Akka.Remote;
using RaftAkka.Tcp;
using RaftAkka.Tests.Support;

namespace RaftAkka.Tests.Tcp;

/// <summary>Akka.Remote over this transport, also with peers that use Akka's own transport.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class RemotingOverTcpTests() : PatientTestKit("akka { loglevel = WARNING, stdout-loglevel = OFF }")
{
    private const string Ours = "RaftAkka.Tcp.TcpTransport, RaftAkka";
    private const string AkkaTransport = "Akka.Remote.Transport.DotNetty.TcpTransport, Akka.Remote";
    private const int Count = 3_000;

    private readonly List<ActorSystem> _systems = [];

    [Theory]
    [InlineData(Ours, Ours)]
    [InlineData(Ours, AkkaTransport)]
    [InlineData(AkkaTransport, Ours)]
    public void The_transport_works_with_itself_and_with_Akkas_own(string here, string there)
    {
        var (ann, bea) = (Start(here), Start(there));

        ExpectThatItAnswers(ann, bea);
    }

    [Fact]
    public void With_the_TLS_setting_of_Akka_no_system_starts()
    {
        var config = ConfigurationFactory.ParseString("enable-ssl = on").WithFallback(
            ReferenceConfig.Default.GetConfig("akka.remote.dot-netty.tcp"));

        var refused = Assert.Throws<ConfigurationException>(() => TcpSettings.From(config));

        Assert.Contains("raft.tls", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_end_of_the_other_process_is_published()
    {
        var (ann, bea) = (Start(Ours), Start(Ours));
        ExpectThatItAnswers(ann, bea);
        var gone = AddressOf(bea);
        ann.EventStream.Subscribe(TestActor, typeof(DisassociatedEvent));

        bea.Terminate();

        FishForMessage(message => message is DisassociatedEvent lost && lost.RemoteAddress.Equals(gone));
    }

    private void ExpectThatItAnswers(ActorSystem from, ActorSystem to)
    {
        to.ActorOf(Props.Create(() => new Echo()), "echo");
        var requester = from.ActorOf(Props.Create(() => new Requester(TestActor)));
        var selection = from.ActorSelection(new RootActorPath(AddressOf(to)) / "user" / "echo");
        var large = new string('x', 1_000_000);

        for (var n = 0; n < Count; n++) selection.Tell($"{n}", requester);
        selection.Tell(large, requester);

        for (var n = 0; n < Count; n++) ExpectMsg($"{n}");
        ExpectMsg(large);
    }

    private static Address AddressOf(ActorSystem system) => ((ExtendedActorSystem)system).Provider.DefaultAddress;

    private ActorSystem Start(string transport)
    {
        var config = ConfigurationFactory.ParseString(
            $$"""
            akka {
              actor.provider = remote
              loglevel = WARNING
              stdout-loglevel = OFF
              remote.dot-netty.tcp {
                hostname = "127.0.0.1"
                port = 0
                transport-class = "{{transport}}"
              }
            }
            """).WithFallback(PatientRemoting.Default);
        var system = ActorSystem.Create("raftakka", config);
        _systems.Add(system);
        return system;
    }

    protected override void AfterAll()
    {
        foreach (var system in _systems) Shutdown(system, Patience.Limit);
        base.AfterAll();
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
