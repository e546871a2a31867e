using RaftAkka.Cluster.Aggregates;
using RaftAkka.Cluster.Aggregates.Overload;
using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Cluster.Aggregates.Sharding;
using RaftAkka.Cluster.Aggregates.Values;

namespace RaftAkka.Cluster.Tests.Aggregates.Declaring;

/// <summary>The bytes between instances. A line never changes once it is released.</summary>
public sealed class EnvelopeBytesTests
{
    private static readonly TypedBytes Value = new("n", [0xDD]);

    private static readonly AggregateRequest Late =
        new(1, InputKind.Query, "a", new("k", Expiry: 2), [0xFF], Deadline: default, Trace: default);

    private static readonly (object Message, string Bytes)[] Messages =
    [
        (new RequestEnvelope("7", Late with { Body = Value }),
            "Q 0137 0101 0161 016B02 01FF 0000 01 016E01DD"),
        (new RequestEnvelope("7", Late), "Q 0137 0101 0161 016B02 01FF 0000 00"),
        (new RequestEnvelope("7", Late with { Body = new CommandWithHeaders(Value, [1, 0x75, 1, 0x76]) }),
            "Q 0137 0101 0161 016B02 01FF 0000 01 31"
            + Convert.ToHexString("a command with headers, which need RaftAkka 0.8.0"u8)
            + "08 016E01DD 01750176"),
        (new NoticeEnvelope("7", new("a", "k", Token: 1, Due: 2)), "N 0137 0161 016B 0102"),
        (new RetryQuestion("7", new("a", "k", Token: 3, Due: 2)), "N 0137 0161 016B 0002 0103"),
        (new RetryAnswer(AwaitsRetry: true), "A 01"),
        (new AggregateReply(1, 2, new Answered(Value)), "R 0102 05 00 016E01DD"),
        (new AggregateReply(1, 2, new Refused("k", "n")), "R 0102 05 01 016B 016E"),
        (new AggregateReply(1, 2, new AnswerExpired()), "R 0102 01 02"),
        (new AggregateReply(1, 2, new Failed(AggregateFailure.Overloaded, "n")), "R 0102 04 03 06 016E"),
        (new AggregateReply(1, 2, new Failed(AggregateFailure.Faulted, "n") { IsOfOtherRelease = true }),
            "R 0102 05 03 05 016E 01"),
        (new AggregateReply(1, 2, new Postponed("n")), "R 0102 03 04 016E"),
        (new AggregateReply(1, 2, new InDoubt("n")), "R 0102 03 05 016E"),
        (new AggregateReply(1, 2, new KeyExpired(3)), "R 0102 02 06 03"),
    ];

    private readonly EnvelopeSerializer _serializer = new(null!);

    [Fact]
    public void Each_message_has_its_bytes_and_is_read_back_from_them() => Assert.All(Messages, golden =>
    {
        var bytes = Convert.FromHexString(golden.Bytes[1..].Replace(" ", "", StringComparison.Ordinal));

        Assert.Equal(golden.Bytes[..1], _serializer.Manifest(golden.Message));
        Assert.Equal(bytes, _serializer.ToBinary(golden.Message));
        Assert.Equal(bytes, _serializer.ToBinary(_serializer.FromBinary(bytes, golden.Bytes[..1])));
    });

    [Fact]
    public void A_command_arrives_with_its_headers()
    {
        var sent = new RequestEnvelope("7", Late with { Body = new CommandWithHeaders(Value, [1, 0x75, 0]) });

        var arrived = (RequestEnvelope)_serializer.FromBinary(_serializer.ToBinary(sent), "Q");

        var body = Assert.IsType<CommandWithHeaders>(arrived.Request.Body);
        Assert.Equal("n", body.Name);
        Assert.Equal([0xDD], body.Bytes);
        Assert.Equal([1, 0x75, 0], body.Headers);
    }

    [Fact]
    public void Without_its_last_field_a_probe_is_a_query_past_its_deadline()
    {
        var bytes = _serializer.ToBinary(new ShardProbe(7));

        var (shard, request) = Assert.IsType<RequestEnvelope>(_serializer.FromBinary(bytes[..^1], "Q"));

        Assert.Equal("Q", _serializer.Manifest(new ShardProbe(7)));
        Assert.Equal(new ShardProbe(7), _serializer.FromBinary(bytes, "Q"));
        Assert.Equal(("7", 7, InputKind.Query), (shard, request.CallId, request.Kind));
        Assert.True(request is { Body: not null } && request.Deadline <= FloodControl.Scheduler.Now);
    }

    [Theory]
    [InlineData(100_000, 335), InlineData(ArrivedBodies.SmallBytesMax, 400)]
    public void Of_the_large_attempts_in_a_buffer_only_the_latest_keep_their_bodies(int size, int kept)
    {
        var request = Late with { Body = new("n", new byte[size]) };
        var bytes = _serializer.ToBinary(new RequestEnvelope("7", request));

        var buffer = Enumerable.Range(0, 400)
            .Select(_ => ((RequestEnvelope)_serializer.FromBinary(bytes, "Q")).Request).ToList();

        Assert.Equal(buffer[^kept..], buffer.FindAll(attempt => attempt.Body is not null));
    }
}
