using System.Runtime.InteropServices;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.TestKit;
using RaftAkka.Protocol.Sessions;
using RaftAkka.Tests.Support;
using RaftAkka.Tests.Wire;
using RaftAkka.Wire;

namespace RaftAkka.Tests.Tcp;

/// <summary>Large messages between whole actor systems.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class SplicingTests()
    : PatientTestKit("akka { loglevel = OFF, stdout-loglevel = OFF }")
{
    private const string Ours = "";
    private const string Throttled = "akka.remote.dot-netty.tcp.applied-adapters = [trttl]";
    private const string Akkas = "akka.remote.dot-netty.tcp.transport-class = "
        + "\"Akka.Remote.Transport.DotNetty.TcpTransport, Akka.Remote\"";

    private const string SerializesAll =
        "akka.actor { serialize-messages = on, serialization-settings.allow-unregistered-types = true }";

    private const string SmallFrames =
        "akka { loglevel = ERROR, remote.dot-netty.tcp.maximum-frame-size = 64000b }";

    private static readonly SendCommands Large = new(1, Bytes(100_000));

    private readonly List<ActorSystem> _systems = [];

    [Theory]
    [InlineData(Ours, Ours)]
    [InlineData(Ours, Akkas)]
    [InlineData(Akkas, Ours)]
    [InlineData(Throttled, Throttled)]
    [InlineData(SerializesAll, Ours)]
    public void Large_and_small_messages_arrive_unchanged_and_in_order(string here, string there)
    {
        var (ann, bea) = (Start(here), Start(there));
        var (to, arrived) = Connect(ann, bea);
        var header = new MessageHeader(new("orders"), new("raft"), new("n1"), new(1));
        var entries = LogSlice.Of([.. Enumerable.Range(1, 3).Select(
            index => LogEntry.Create(new(new(1), new(index)), EntryKind.Commands, Bytes(30_000)))]);
        object[] messages =
        [
            Large, new KeepAlive(), new SendQueries(2, Bytes(2_000)), new BackupChunk(3, Bytes(2_000)),
            new AppendEntries(header, EntryId.Zero, entries, LogIndex.Zero, ReadRound.None),
            new InstallSnapshot(header, new(new(1), new(1)), 9_000, 7, 0, Bytes(9_000)),
            new BatchResults(4, [.. Enumerable.Range(1, 500).Select(
                n => new CommandResult(new(n), CommandStatus.Done, Bytes(n)))]),
        ];

        foreach (var message in messages) to.Tell(message);

        Assert.All(messages, message => Same.Message(message, arrived.ExpectMsg<object>()));
        Assert.Equal(here == Ours, Splicing.Of(ann).Outgoing.IsOn);
        Assert.Equal(0, Splicing.Of(bea).Incoming.Bytes);
    }

    [Fact]
    public void A_message_inside_another_arrives_unchanged_and_in_order()
    {
        var (ann, bea) = (Start(Ours), Start(Ours));
        var (to, arrived) = Connect(ann, bea);
        to.Tell(Large);
        Assert.True(IsInFrame(arrived.ExpectMsg<SendCommands>()));

        to.Tell(new Status.Success(Large));
        to.Tell(new KeepAlive());
        ann.ActorSelection(to.Path).Tell(Large);

        Same.Message(Large, arrived.ExpectMsg<Status.Success>().Status);
        arrived.ExpectMsg<KeepAlive>();
        Same.Message(Large, arrived.ExpectMsg<SendCommands>());
    }

    [Fact]
    public void A_message_in_a_selection_ends_splicing_for_its_connection_only()
    {
        var ann = Start(SmallFrames);
        var (toBea, atBea) = Connect(ann, Start(Ours));
        var selected = new SendQueries(2, Bytes(2_000));
        ann.ActorSelection(toBea.Path).Tell(selected);
        Same.Message(selected, atBea.ExpectMsg<SendQueries>());
        Assert.Equal(1, Splicing.Of(ann).Outgoing.StoppedWriters);
        ann.EventStream.Subscribe(TestActor, typeof(Error));

        Connect(ann, Start(Ours)).To.Tell(Large);

        ExpectDropByTransport();
    }

    [Fact]
    public void A_message_of_a_later_release_does_not_stay_parked()
    {
        var bea = Start(Ours);
        var (parked, placeholder) = (Splicing.Of(bea).Incoming, new byte[ParkedMessages.PlaceholderBytes]);
        Assert.True(parked.TryPark(Bytes(2_000), memory: 2_000, placeholder));

        Assert.Throws<WireFormatException>(() => new RaftSerializer(bea).FromBinary(placeholder, "later"));

        Assert.Equal(0, parked.Bytes);
    }

    [Fact]
    public void An_actor_that_serializes_a_message_gets_all_of_it()
    {
        var ann = Start(Ours);

        ann.ActorOf(Props.Create(() => new Serializing())).Tell(Large, TestActor);

        Assert.Equal(BatchCodec.Encode(Large), ExpectMsg<byte[]>());
    }

    [Fact]
    public void The_sender_drops_a_message_beyond_its_frame_size()
    {
        var ann = Start(SmallFrames);
        var (to, arrived) = Connect(ann, Start(Ours));
        ann.EventStream.Subscribe(TestActor, typeof(Error));

        to.Tell(Large);
        to.Tell(new KeepAlive());

        ExpectDropByTransport();
        arrived.ExpectMsg<KeepAlive>();
    }

    protected override void AfterAll()
    {
        foreach (var system in _systems) Shutdown(system, Patience.Limit);
        base.AfterAll();
    }

    // Akka's copy ends with the payload; the frame goes on with the manifest.
    private static bool IsInFrame(SendCommands commands) =>
        MemoryMarshal.TryGetArray(commands.Payload, out var part)
        && part.Offset + part.Count < part.Array!.Length;

    private static byte[] Bytes(int count)
    {
        var bytes = new byte[count];
        new Random(count).NextBytes(bytes);
        return bytes;
    }

    // Without a placeholder, Akka drops the message itself, and logs another text.
    private void ExpectDropByTransport() => Assert.Contains(
        "maximum-frame-size is 64000", ExpectMsg<Error>().ToString(), StringComparison.Ordinal);

    private (IActorRef To, TestProbe Arrived) Connect(ExtendedActorSystem from, ExtendedActorSystem to)
    {
        var arrived = CreateTestProbe(to);
        var path = arrived.Ref.Path.ToStringWithAddress(to.Provider.DefaultAddress);
        return (from.Provider.ResolveActorRef(path), arrived);
    }

    private ExtendedActorSystem Start(string settings)
    {
        var config = ConfigurationFactory.ParseString(settings).WithFallback("""
            akka { actor.provider = remote, loglevel = OFF, stdout-loglevel = OFF, loggers = [] }
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
            """);
        _systems.Add(ActorSystem.Create("raftakka", config.WithFallback(PatientRemoting.Default)));
        return (ExtendedActorSystem)_systems[^1];
    }

    private sealed class Serializing : UntypedActor
    {
        protected override void OnReceive(object message) =>
            Sender.Tell(Context.System.Serialization.Serialize(message));
    }
}
