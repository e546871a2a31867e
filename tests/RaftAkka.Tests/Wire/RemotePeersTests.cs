using Akka.Actor;
using RaftAkka.Peers;

namespace RaftAkka.Tests.Wire;

/// <summary>Messages to another server go to its known address, even if others send messages under its name.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class RemotePeersTests : TwoSystems
{
    private const string NobodyThere = "127.0.0.1:1";
    private static readonly ServerId Bea = new("bea");

    private readonly RemotePeers _peers;
    private readonly Akka.TestKit.TestProbe _server;

    public RemotePeersTests() : base(ReferenceConfig.Default)
    {
        _server = CreateTestProbe(Node);
        var server = _server.Ref;
        var place = Node.ActorOf(Props.Create(() => new Place(server)), "raft");
        _server.Send(place, new Identify(null));   // The child exists once its parent answers. Akka does not resolve a failed path again.
        _server.ExpectMsg<ActorIdentity>();
        _peers = new RemotePeers(Node, new GroupName("raft"));
    }

    private string Here => $"{Receiver.Path.Address.Host}:{Receiver.Path.Address.Port}";

    [Fact]
    public void A_message_is_sent_to_the_latest_address_of_a_server()
    {
        _peers.SetAddress(Bea, NobodyThere);
        _peers.SetAddress(Bea, Here);

        _peers.Tell(Bea, Notice(1), TestActor);

        Assert.Equal(new Term(1), _server.ExpectMsg<RemovalNotice>().Header.Term);
    }

    [Fact]
    public void A_sender_is_accepted_only_from_its_own_address()
    {
        Assert.True(_peers.IsAt(Here, Receiver));
        Assert.False(_peers.IsAt(NobodyThere, Receiver));
        Assert.False(_peers.IsAt(Here, ActorRefs.NoSender ?? ActorRefs.Nobody));
    }

    [Fact]
    public void An_answer_is_sent_to_the_address_of_the_message_without_storing_it()
    {
        _peers.SetAddress(Bea, NobodyThere);

        _peers.Answer(Receiver, Notice(1), TestActor);
        _peers.Tell(Bea, Notice(2), TestActor);
        _peers.Answer(Receiver, Notice(3), TestActor);

        Assert.Equal(new Term(1), _server.ExpectMsg<RemovalNotice>().Header.Term);
        Assert.Equal(new Term(3), _server.ExpectMsg<RemovalNotice>().Header.Term);
    }

    // Other servers can send any text that has the form of an address.
    [Theory]
    [InlineData("[:::::]:1"), InlineData("[1.2.3.4]:1"), InlineData("...:1"), InlineData("a..b:1"), InlineData("_:1"), InlineData("-:1")]
    public void A_message_to_an_address_that_no_server_can_have_is_lost(string address)
    {
        _peers.SetAddress(Bea, address);

        _peers.Tell(Bea, Notice(1), TestActor);

        Assert.False(_peers.IsAt(address, Receiver));
    }

    [Theory]
    [InlineData("Node-1.example:4053", "node-1.EXAMPLE:4053", true)]
    [InlineData("[::1]:4053", "[0:0:0:0:0:0:0:1]:4053", true)]
    [InlineData("[::ffff:10.0.0.1]:4053", "10.0.0.1:4053", true)]
    [InlineData("10.0.0.1:4053", "10.0.0.1:4054", false)]
    [InlineData("10.0.0.1:4053", "10.0.0.2:4053", false)]
    [InlineData("node-1:4053", "node-2:4053", false)]
    public void Spellings_of_an_address_are_equal(string one, string other, bool areSame) => Assert.Equal(
        areSame, MemberAddresses.AreSame(MemberAddresses.ToAkka(one, "raft"), MemberAddresses.ToAkka(other, "raft")));

    // Otherwise anyone could speak for a member, whose system name needs a certificate for the host.
    [Fact]
    public void Another_actor_system_at_the_address_of_a_member_is_not_the_member() => Assert.False(
        MemberAddresses.AreSame(new Address("akka.tcp", "raft", "node-1", 4053), new Address("akka.tcp", "evil", "node-1", 4053)));

    private static RemovalNotice Notice(int term) =>
        new(new MessageHeader(new ClusterId("orders"), new GroupName("raft"), new ServerId("ann"), new Term(term)));

    private sealed class Place : UntypedActor
    {
        public Place(IActorRef server) => Context.ActorOf(Props.Create(() => new ForwardingActor(server)), MemberAddresses.ServerName);

        protected override void OnReceive(object message) => Unhandled(message);
    }

    private sealed class ForwardingActor(IActorRef to) : UntypedActor
    {
        protected override void OnReceive(object message) => to.Tell(message, Sender);
    }
}
