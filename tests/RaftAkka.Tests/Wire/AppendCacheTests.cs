using RaftAkka.Wire;

namespace RaftAkka.Tests.Wire;

public sealed class AppendCacheTests
{
    private static readonly MessageHeader Header = new(new("orders"), new("raft"), new("n1"), new Term(1));

    private readonly AppendCache _cache = new();
    private readonly LogEntry _first = Entry(index: 1, fill: 1);

    [Fact]
    public void Two_followers_share_the_bytes_of_a_message()
    {
        // A collection between the two calls empties the cache, and other tests allocate meanwhile.
        var collections = GC.CollectionCount(0);

        var (first, second) = (_cache.Encode(Append(_first)), _cache.Encode(Append(_first)));

        Assert.True(first == second || GC.CollectionCount(0) > collections);
    }

    [Fact]
    public void A_message_that_differs_gets_its_own_bytes()
    {
        var append = Append(_first);
        AppendEntries[] others =
        [
            Append(Entry(index: 1, fill: 2)),
            Append(_first, Entry(index: 2, fill: 1)),
            append with { LeaderCommit = new(1) },
            append with { Round = new(2) },
            append with { MemoryLimit = 5 },
            append with { Header = Header with { Group = new("other") } },
        ];

        Assert.All(others, other =>
        {
            _cache.Encode(append);
            Assert.Equal(AppendCodec.Encode(other), _cache.Encode(other));
        });
    }

    private static AppendEntries Append(params LogEntry[] entries) =>
        new(Header, Previous: default, LogSlice.Of(entries), LeaderCommit: default, new ReadRound(1));

    private static LogEntry Entry(long index, byte fill) =>
        LogEntry.Create(new(new Term(1), new(index)), EntryKind.Commands, [.. Enumerable.Repeat(fill, 2000)]);
}
