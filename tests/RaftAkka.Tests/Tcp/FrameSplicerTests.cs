using RaftAkka.Protocol.Sessions;
using RaftAkka.Tcp;
using RaftAkka.Testing;
using RaftAkka.Testing.Network;
using RaftAkka.Tests.Wire;
using RaftAkka.Wire;

namespace RaftAkka.Tests.Tcp;

/// <summary>Placeholders in frames, compared with frames that protobuf's own writer has made.</summary>
public sealed class FrameSplicerTests
{
    private static readonly byte[] Placeholder = [0, 1, 2];
    private static readonly RaftSerializer Serializer = new(null!);

    private readonly Splicing _splicing = new();

    private FrameSplicer Splicer => new(_splicing);

    [Theory]
    [InlineData(typeof(AppendEntries))]
    [InlineData(typeof(InstallSnapshot))]
    [InlineData(typeof(SendCommands))]
    [InlineData(typeof(SendQueries))]
    [InlineData(typeof(BatchResults))]
    public void A_spliced_frame_is_the_frame_that_Akka_would_send(Type type) =>
        Assert.All(
            WireMessages.Random(type, new Random(1), count: 20),
            message => ExpectSameFrame(message, before: 0));

    // The lengths of the four fields around the message get another byte at different sizes.
    [Fact]
    public void The_lengths_in_a_frame_grow_with_its_message() => Assert.All(
        Enumerable.Range(16_384 - 150, 160),
        size => ExpectSameFrame(new SendCommands(1, new byte[size]), before: 0));

    [Fact]
    public void A_chunk_may_end_at_any_byte_of_a_frame()
    {
        var commands = new SendCommands(1L << 40, new byte[] { 1, 2, 3 }) { TraceParent = "a trace" };
        var results = new BatchResults(
            1L << 40, [new(new(1L << 50), CommandStatus.QueryFailed, new byte[] { 1, 2, 3 })]);

        Assert.All(Enumerable.Range(SendQueue.ChunkBytes - 200, 201), before =>
        {
            ExpectSameFrame(commands, before);
            ExpectSameFrame(results, before);
        });
    }

    [Fact]
    public void A_frame_with_a_placeholder_of_no_message_is_refused() =>
        Assert.False(Splicer.TryComplete(Frame(Placeholder), out _));

    [Fact]
    public void A_parked_message_is_taken_once()
    {
        var message = Filled(2_000);

        var frame = Splicer.Park(Frame(message)).ToArray();

        var placeholder = MessageOf(frame);
        Assert.Equal(Frame(placeholder), frame);
        Assert.True(_splicing.Incoming.TryTake(placeholder, out var taken));
        Assert.Equal(message, taken.ToArray());
        Assert.False(_splicing.Incoming.TryTake(placeholder, out _));
        Assert.Equal(0, _splicing.Incoming.Bytes);
    }

    [Fact]
    public void No_other_bytes_take_a_parked_message()
    {
        var placeholder = MessageOf(Splicer.Park(Frame(Filled(2_000))).ToArray());

        Assert.All(Enumerable.Range(1, placeholder.Length - 1), at =>
        {
            byte[] changed = [.. placeholder[..at], (byte)~placeholder[at], .. placeholder[(at + 1)..]];
            Assert.False(_splicing.Incoming.TryTake(changed, out _));
            Assert.False(_splicing.Incoming.TryTake(placeholder.AsSpan(0, at), out _));
        });
    }

    [Fact]
    public void Other_frames_reach_Akka_as_they_are()
    {
        var large = AkkaFrames.Payload(AkkaFrames.Raft, Manifests.SendCommands, Filled(2_000));
        byte[][] frames =
        [
            Frame(Filled(500)),
            Frame(Filled(2_000))[..^1],
            AkkaFrames.To("to", AkkaFrames.Payload(AkkaFrames.Json, "", Filled(2_000))),
            AkkaFrames.To("to", AkkaFrames.Selection(large, "user", "raft")),
            AkkaFrames.To(new string('x', 5_000), large),
        ];

        Assert.All(frames, frame => Assert.Equal(frame, Splicer.Park(frame).ToArray()));
        Assert.Equal(0, _splicing.Incoming.Bytes);
    }

    [Fact]
    public void Messages_that_Akka_discards_have_a_limit_and_expire()
    {
        var frame = Frame(Filled(1_000_000));
        Repeat.Times(8, _ => Splicer.Park(frame));
        Assert.Equal(frame.Length, Splicer.Park(frame).Length);

        Repeat.Times(ParkedMessages.ChecksMax - 1, _ => Splicer.Expire());
        Assert.Equal(8 * frame.Length, _splicing.Incoming.Bytes);

        Splicer.Expire();
        Assert.Equal(0, _splicing.Incoming.Bytes);
    }

    private static void ExpectSameFrame(object message, int before)
    {
        var (queue, encoded) = (new SendQueue(), Serializer.ToBinary(message));
        if (before > 0) queue.Add(new(new byte[before - sizeof(int)]), littleEndian: true);
        Assert.True(RaftFrame.TryRead(Frame(Placeholder), out var around));
        var deferred = new DeferredMessage(message, (int)DeferredMessage.SizeOf(message), Placeholder);

        queue.Add(new(around, deferred), littleEndian: true);

        var sent = new MemoryStream();
        for (; queue.TryTake(out var chunk); SendQueue.Return(chunk)) sent.Write(chunk.Bytes, 0, chunk.Count);
        Assert.True(sent.ToArray().AsSpan(before).SequenceEqual(AkkaFrames.OnTheWire(Frame(encoded))));
    }

    private static byte[] Frame(byte[] message) => AkkaFrames.To(
        "akka.tcp://raftakka@n1:1/user/raft",
        AkkaFrames.Payload(AkkaFrames.Raft, Manifests.SendCommands, message),
        sender: "akka.tcp://client@c:2/user/client", withAck: true);

    private static byte[] MessageOf(byte[] frame) =>
        RaftFrame.TryRead(frame, out var around) ? around.Message.ToArray() : [];

    private static byte[] Filled(int bytes) => [.. Enumerable.Range(1, bytes).Select(number => (byte)number)];
}
