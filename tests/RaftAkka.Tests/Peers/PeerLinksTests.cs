using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Remote;
using Akka.TestKit;
using RaftAkka.Hosts;
using RaftAkka.Peers;
using RaftAkka.Settings;
using RaftAkka.Tests.Support;
using RaftAkka.Wire;

namespace RaftAkka.Tests.Peers;

public sealed class PeerLinksTests : StillTestKit
{
    private static readonly MemberAddress Ann = new(new ServerId("ann"), "10.0.0.1:7000");
    private static readonly MemberAddress Bea = new(new ServerId("bea"), "10.0.0.2:7000");
    private static readonly MemberAddress Cora = new(new ServerId("cora"), "10.0.0.3:7000");

    private readonly TestProbe _peers;
    private readonly List<string> _asked = [];
    private readonly List<string> _disconnected = [];

    public PeerLinksTests() => _peers = CreateTestProbe();

    [Fact]
    public void A_server_that_starts_connects_to_all_others()
    {
        StartLinks();

        Assert.Equal(["akka.tcp://test@10.0.0.2:7000/user/raft", "akka.tcp://test@10.0.0.3:7000/user/raft"], _asked);
    }

    [Fact]
    public void A_broken_connection_is_restored_within_the_interval()
    {
        StartLinks();
        _asked.Clear();

        Pass(PeerLinks.Interval - TimeSpan.FromMilliseconds(1));
        Assert.Empty(_asked);
        Pass(TimeSpan.FromMilliseconds(1));

        Assert.Equal(2, _asked.Count);
    }

    [Fact]
    public void New_members_are_connected_and_a_new_leader_changes_nothing()
    {
        var links = StartLinks();
        _asked.Clear();

        links.Tell(new ViewChanged(new ClusterView(new Term(2), Bea.Server, [Ann, Bea, Cora])));
        Assert.Empty(_asked);

        var dora = new MemberAddress(new ServerId("dora"), "10.0.0.4:7000");
        links.Tell(new ViewChanged(new ClusterView(new Term(2), Bea.Server, [Ann, Bea, dora])));

        Assert.Equal(["akka.tcp://test@10.0.0.2:7000/user/raft", "akka.tcp://test@10.0.0.4:7000/user/raft"], _asked);
    }

    [Fact]
    public void A_server_behind_a_busy_link_is_not_disconnected()
    {
        var link = new LinkProgress(RaftHost.Of(Sys).BusyLinks, NodeOf(Bea).Path.Address);
        StartLinks(ActorRefs.Nobody);

        Every(TimeSpan.FromSeconds(1), 30, link.OnReceipt);

        Assert.Contains("10.0.0.3", Assert.Single(_disconnected), StringComparison.Ordinal);
    }

    [Fact]
    public void A_silent_server_is_logged_once_and_so_is_its_return()
    {
        var warnings = CreateTestProbe();
        Sys.EventStream.Subscribe(warnings.Ref, typeof(Warning));
        var links = StartLinks(ActorRefs.Nobody);   // A probe would answer automatically.
        void Answer(MemberAddress member) => links.Tell(new ActorIdentity(null, NodeOf(member)));

        Times(3, () =>
        {
            Answer(Bea);
            Pass(PeerLinks.Interval);
        });

        Assert.Equal(
            "raft ann: cora (10.0.0.3:7000) has not answered for 10 s: no attempt to connect has failed, so check "
                + "whether it hangs or packets are lost. Retrying every 5 s; the next log line follows when it answers.",
            warnings.ExpectMsg<Warning>().Message.ToString());

        links.Tell(new PeerUnreachable(Bea.Server, "Connection refused"));
        Pass(6 * PeerLinks.Interval);
        Assert.Contains(
            "bea (10.0.0.2:7000) has not answered for 10 s: Connection refused.",
            warnings.ExpectMsg<Warning>().Message.ToString()!, StringComparison.Ordinal);
        Assert.False(warnings.HasMessages);

        Answer(Bea);
        Answer(Bea);
        Assert.Equal(
            "raft ann: bea (10.0.0.2:7000) answers again after 30 s.",
            warnings.ExpectMsg<Warning>().Message.ToString());
        Assert.False(warnings.HasMessages);
    }

    [Fact]
    public void A_server_that_misses_one_question_is_not_logged()
    {
        var warnings = CreateTestProbe();
        Sys.EventStream.Subscribe(warnings.Ref, typeof(Warning));
        var links = StartLinks(ActorRefs.Nobody, Bea);
        links.Tell(new ActorIdentity(null, NodeOf(Bea)));

        Pass(2 * PeerLinks.Interval);   // It restarts just when the second question comes.
        links.Tell(new ActorIdentity(null, NodeOf(Bea)));

        Assert.False(warnings.HasMessages);
    }

    [Fact]
    public void The_connections_with_a_silent_server_are_closed_every_twenty_seconds()
    {
        var links = StartLinks(ActorRefs.Nobody);
        StartLinks(ActorRefs.Nobody, Bea);   // Another group, whose server is missing in bea's system.

        Times(3, OnlyBeaAnswers);
        Assert.Empty(_disconnected);

        Times(5, OnlyBeaAnswers);
        Assert.Equal(["10.0.0.3", "10.0.0.3"], _disconnected);

        void OnlyBeaAnswers()
        {
            links.Tell(new ActorIdentity(null, NodeOf(Bea)));
            Pass(PeerLinks.Interval);
        }
    }

    [Fact]
    public void Answers_without_the_group_or_from_a_stranger_do_not_count()
    {
        var warnings = CreateTestProbe();
        Sys.EventStream.Subscribe(warnings.Ref, typeof(Warning));
        var links = StartLinks(ActorRefs.Nobody);

        Times(3, () =>
        {
            links.Tell(new ActorIdentity(null, null));
            links.Tell(new ActorIdentity(null, ActorRefs.Nobody));   // The dead letter actor answers like this.
            links.Tell(new ActorIdentity(null, NodeOf(new MemberAddress(new ServerId("zoe"), "10.0.0.9:7000"))));
            Pass(PeerLinks.Interval);
        });

        warnings.ExpectMsg<Warning>();
        warnings.ExpectMsg<Warning>();
        Assert.False(warnings.HasMessages);
    }

    // A peer names itself as its own file says, and so does the connection.
    [Theory]
    [InlineData("[2001:db8::2]:7000", "[2001:DB8:0::2]")]
    [InlineData("db2.example:7000", "DB2.example")]
    public void A_peer_answers_from_any_form_of_its_address(string address, string host)
    {
        var warnings = CreateTestProbe();
        Sys.EventStream.Subscribe(warnings.Ref, typeof(Warning));
        var links = StartLinks(ActorRefs.Nobody, Bea with { Address = address });

        Times(3, () =>
        {
            links.Tell(new ActorIdentity(null, new Elsewhere(
                MemberAddresses.NodeAt(new Address("akka.tcp", "test", host, 7000), new GroupName("raft")))));
            Pass(PeerLinks.Interval);
        });

        Assert.False(warnings.HasMessages);
    }

    [Theory]
    [InlineData("Cannot connect to akka.tcp://a@h:1: Connection refused", "Connection refused")]
    [InlineData("something else.", "something else")]
    public void The_reason_is_that_of_the_transport_without_the_address(string message, string reason) => Assert.Equal(
        reason, PeerLinks.ReasonOf(new InvalidOperationException("outside", new InvalidOperationException(message))));

    private static Elsewhere NodeOf(MemberAddress member) =>
        new(MemberAddresses.NodeAt(MemberAddresses.ToAkka(member.Address, "test"), new GroupName("raft")));

    private IActorRef StartLinks(IActorRef? others = null, params MemberAddress[] peers)
    {
        var settings = new RaftNodeSettings
        {
            Cluster = new ClusterId("test"),
            Server = Ann.Server,
            Members = peers.Length == 0 ? [Ann, Bea, Cora] : [Ann, .. peers],
            DataDirectory = "nowhere",
        };
        return Start(PeerLinks.Props(settings, (_, path) =>
        {
            _asked.Add(path.ToString());
            return others ?? _peers;
        }, (_, peer) => _disconnected.Add(peer.Host!)));
    }
}

/// <summary>An actor of another system.</summary>
internal sealed class Elsewhere(ActorPath path) : MinimalActorRef
{
    public override ActorPath Path => path;

    public override IActorRefProvider Provider => throw new NotSupportedException("nothing is resolved here");
}

/// <summary>Two systems over Akka.Remote, as untrusted as nodes are.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class PeerLinksOverRemotingTests() : PatientTestKit(Remoting)
{
    private const string Remoting =
        """
        akka.loglevel = WARNING
        akka.actor.provider = remote
        akka.remote.untrusted-mode = on
        akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
        """;

    private ActorSystem? _other;

    [Fact]
    public void The_identify_message_opens_a_connection()
    {
        _other = ActorSystem.Create(Sys.Name, ConfigurationFactory.ParseString(Remoting).WithFallback(Patience.Akka));
        var there = ((ExtendedActorSystem)_other).Provider.DefaultAddress;
        Sys.EventStream.Subscribe(TestActor, typeof(AssociatedEvent));
        _other.ActorOf(Props.Create(() => new Silent()), "raft");

        Sys.ActorOf(PeerLinks.Props(new RaftNodeSettings
        {
            Cluster = new ClusterId("test"),
            Server = new ServerId("ann"),
            Members = [new MemberAddress(new ServerId("bea"), $"127.0.0.1:{there.Port}")],
            DataDirectory = "nowhere",
        }));

        Assert.Equal(there, ExpectMsg<AssociatedEvent>().RemoteAddress);
    }

    protected override void AfterAll()
    {
        _other?.Terminate().Wait();
        base.AfterAll();
    }

    private sealed class Silent : UntypedActor
    {
        protected override void OnReceive(object message)
        {
        }
    }
}
