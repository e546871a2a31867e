using Akka.Actor;
using Akka.Remote;
using Akka.TestKit;

namespace RaftAkka.Tests.Wire;

[Needs(Need.RealTime | Need.Sockets)]
public sealed class OverTheWireTests() : TwoSystems(ReferenceConfig.Default)
{
    [Fact]
    public void Every_message_arrives_unchanged()
    {
        TellsEach(WireMessages.Golden);

        var arrived = Arrived.ReceiveN(WireMessages.Golden.Count);
        Assert.All(WireMessages.Golden.Zip(arrived), pair => Same.Message(pair.First, pair.Second));
    }

    [Fact]
    public void The_largest_entry_arrives()
    {
        var entry = LogEntry.Create(
            new(new(1), new(1)), EntryKind.Commands, new byte[RecordCodec.PayloadBytesMax]);
        var header = new MessageHeader(new("orders"), new("raft"), new("node-1"), new(1));
        var append = new AppendEntries(header, EntryId.Zero, LogSlice.Of(entry), LogIndex.Zero, ReadRound.None);

        Receiver.Tell(append);

        Same.Message(append, Arrived.ExpectMsg<AppendEntries>());
    }

    [Fact]
    public void The_sender_refuses_a_message_without_a_serializer()
    {
        Receiver.Tell(new Unbound("secret"));
        Receiver.Tell(new KeepAlive());

        Logged<Akka.Event.Error>(SenderLog, nameof(Unbound));
        Arrived.ExpectMsg<KeepAlive>();   // The connection lives on.
    }

    [Fact]
    public void A_selection_reaches_only_the_client_sessions()
    {
        var sessions = PassesOn("sessions");
        var server = Node.ActorOf(Props.Create(() => new Group(sessions.Ref)), "raft");
        server.Tell(new Identify(messageId: null), TestActor);
        ExpectMsg<ActorIdentity>();   // It has started, and so have its children.

        Sys.ActorSelection(server.Path.ToStringWithAddress(NodeAddress) + "/other").Tell(new KeepAlive());
        Sys.ActorSelection(server.Path.ToStringWithAddress(NodeAddress) + "/sessions").Tell(new DisconnectClient());

        sessions.ExpectMsg<DisconnectClient>();
        sessions.ExpectNoMsg(TimeSpan.Zero);
    }

    [Fact]
    public void A_remote_PoisonPill_does_not_stop_an_actor()
    {
        Receiver.Tell(PoisonPill.Instance);
        Receiver.Tell(new KeepAlive());

        Arrived.ExpectMsg<KeepAlive>();
    }

    // The lifecycle events are not logged, but published all the same: the server takes its hint from them.
    [Fact]
    public void The_end_of_an_actor_system_is_published()
    {
        Receiver.Tell(new KeepAlive());
        Arrived.ExpectMsg<KeepAlive>();
        var events = CreateTestProbe();
        Sys.EventStream.Subscribe(events, typeof(DisassociatedEvent));

        Shutdown(Node, Patience.Limit);

        events.ExpectMsg<DisassociatedEvent>(gone => gone.RemoteAddress.Equals(NodeAddress));
    }

    private TestProbe PassesOn(string name) => CreateTestProbe(Node, name);

    private sealed record Unbound(string Content);

    private sealed class Group : UntypedActor
    {
        public Group(IActorRef probe)
        {
            Context.ActorOf(Props.Create(() => new ForwardingActor(probe)), "sessions");
            Context.ActorOf(Props.Create(() => new ForwardingActor(probe)), "other");
        }

        protected override void OnReceive(object message) => Unhandled(message);
    }

    private sealed class ForwardingActor(IActorRef to) : UntypedActor
    {
        protected override void OnReceive(object message) => to.Tell(message, Sender);
    }

    private void TellsEach(IEnumerable<object> messages)
    {
        foreach (var message in messages) Receiver.Tell(message);
    }
}
