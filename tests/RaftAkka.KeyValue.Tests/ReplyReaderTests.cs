using RaftAkka.KeyValue.Storage;

namespace RaftAkka.KeyValue.Tests;

public sealed class ReplyReaderTests
{
    [Theory]
    [InlineData(0, false)]
    [InlineData(4096, true)]
    public void A_value_is_copied_only_if_it_would_keep_other_answers_in_memory(int otherBytes, bool isCopied)
    {
        var value = Enumerable.Range(0, 4096).Select(at => (byte)at).ToArray();
        var reply = Reply.Get(1, new StoredEntry("k"u8, value, new(1, 1, 1)));
        byte[] message = [.. reply, .. new byte[otherBytes]];

        Assert.True(ReplyReader.TryGet("k"u8.ToArray(), message.AsMemory(0, reply.Length), out var entry));

        Assert.Equal(value, entry!.Value.ToArray());
        Assert.Equal(isCopied, !entry.Value.Span.Overlaps(message));
    }
}
