using RaftAkka.Wire;

namespace RaftAkka.Tests.Wire;

public sealed class BatchHeadTests
{
    private readonly SendCommands _commands;

    public BatchHeadTests()
    {
        var trace = $"00-{new string('a', 32)}-{new string('b', 16)}-01";
        var payload = BatchHead.OfCommands(batch: 7, trace, isUrgent: false).AllocatePayload(300);
        payload.Span.Fill(9);
        _commands = new SendCommands(7, payload) { TraceParent = trace };
    }

    [Fact]
    public void A_payload_behind_its_own_head_is_not_copied()
    {
        var bytes = BatchCodec.Encode(_commands);

        Assert.True(_commands.Payload.Span.Overlaps(bytes));
        Assert.Equal(EncodeCopy(_commands), bytes);
    }

    [Fact]
    public void Another_request_with_this_payload_gets_its_own_bytes()
    {
        var first = EncodeCopy(_commands);
        SendCommands[] others =
        [
            _commands with { Batch = 8 },
            _commands with { IsUrgent = true },
            _commands with { TraceParent = "" },
            _commands with { Payload = _commands.Payload[..^1] },
            _commands with { Payload = _commands.Payload[1..] },
        ];

        Assert.All(others, other => Assert.Equal(EncodeCopy(other), BatchCodec.Encode(other)));
        Assert.Equal(first, BatchCodec.Encode(_commands));
    }

    private static byte[] EncodeCopy(SendCommands commands) =>
        BatchCodec.Encode(commands with { Payload = commands.Payload.ToArray() });
}
