using RaftAkka.Server.State;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.State;

public sealed class EntryCacheTests
{
    private const int RecordBytes = RecordCodec.HeaderBytes;   // The entries here have no payload.
    private const int EntryBytes = RecordBytes + EntryCache.EntryOverheadBytes;

    private static readonly LogIndex Durable = At(int.MaxValue);

    [Fact]
    public void An_empty_cache_has_no_entries() =>
        Assert.Null(new EntryCache(new("cache", 1_000)).Read(At(1), At(1), 1_000));

    [Fact]
    public void Cached_entries_can_be_read_from_any_index()
    {
        var cache = new EntryCache(new("cache", 1_000));
        cache.Append(Entries(5, 1, 1, 2), Durable);

        Assert.Equal([Id(6, 1), Id(7, 2)], Read(cache, from: 6, through: 9));
        Assert.Equal([Id(5, 1)], Read(cache, from: 5, through: 5));
        Assert.Null(cache.Read(At(4), At(7), 1_000));
        Assert.Null(cache.Read(At(8), At(9), 1_000));
    }

    [Fact]
    public void The_oldest_entries_are_evicted_and_the_newest_one_always_stays()
    {
        var cache = new EntryCache(new("cache", 2 * EntryBytes));
        cache.Append(Entries(1, 1, 1, 1), Durable);
        Assert.Null(cache.Read(At(1), At(3), 1_000));
        Assert.Equal([Id(2, 1), Id(3, 1)], Read(cache, from: 2, through: 3));

        cache.Append(LogSlice.Of(Entry(4, 1, new string('x', 1_000))), Durable);
        Assert.Null(cache.Read(At(3), At(4), 1_000));
        Assert.Equal([Id(4, 1)], Read(cache, from: 4, through: 4));
    }

    [Fact]
    public void Entries_that_are_not_durable_are_not_evicted()
    {
        var cache = new EntryCache(new("cache", EntryBytes));
        cache.Append(Entries(1, 1, 1, 1, 1), At(2));
        Assert.Null(cache.Read(At(2), At(4), 1_000));
        Assert.Equal([Id(3, 1), Id(4, 1)], Read(cache, from: 3, through: 4));

        cache.Append(Entries(5, 1), At(4));
        Assert.Equal([Id(5, 1)], Read(cache, from: 5, through: 5));
        Assert.Null(cache.Read(At(4), At(5), 1_000));
    }

    [Fact]
    public void Replaced_entries_are_removed_with_all_entries_after_them()
    {
        var cache = new EntryCache(new("cache", 1_000));
        cache.Append(Entries(5, 1, 1, 1), Durable);

        cache.Append(Entries(6, 2), Durable);
        Assert.Equal([Id(5, 1), Id(6, 2)], Read(cache, from: 5, through: 9));

        cache.Append(Entries(3, 3), Durable);   // Before everything that is here.
        Assert.Equal([Id(3, 3)], Read(cache, from: 3, through: 9));
    }

    [Fact]
    public void A_read_stops_at_its_limits_but_returns_at_least_one_entry()
    {
        var cache = new EntryCache(new("cache", 1_000));
        cache.Append(Entries(1, 1, 1, 1, 1), Durable);

        Assert.Equal(2, cache.Read(At(1), At(4), 2 * RecordBytes)!.Count);
        Assert.Single(cache.Read(At(1), At(4), 2 * RecordBytes - 1)!);
        Assert.Single(cache.Read(At(1), At(4), 1)!);
        Assert.Equal(3, cache.Read(At(1), At(4), 1_000, countMax: 3)!.Count);
    }

    [Theory]
    [InlineData(51)]
    [InlineData(52)]
    [InlineData(53)]
    public void The_cache_agrees_with_the_end_of_a_list(int seed)
    {
        var random = new Random(seed);
        var bytesMax = random.Next(500, 3_000) * EntryBytes;   // Around the ring's first size, so that it grows, and wraps.
        var cache = new EntryCache(new("cache", bytesMax));
        var log = new List<int>();
        var first = 1;   // The oldest index that must be there.

        for (var step = 0; step < 400; step++)
        {
            var from = random.Next(8) == 0 ? random.Next(Math.Max(0, log.Count - 600), log.Count + 1) : log.Count;
            log.RemoveRange(from, log.Count - from);
            var term = (log.Count == 0 ? 1 : log[^1]) + random.Next(2);
            int[] added = [.. Enumerable.Repeat(term, random.Next(1, 120))];
            log.AddRange(added);
            cache.Append(Entries(from + 1, added), Durable);

            first = Math.Max(Math.Min(first, from + 1), log.Count - bytesMax / EntryBytes + 1);
            Assert.Null(cache.Read(At(first - 1), At(log.Count), int.MaxValue));
            Assert.Equal(log.Skip(first - 1).Select((t, i) => Id(first + i, t)), Read(cache, first, log.Count));
        }
    }

    [Theory]
    [InlineData(1, 2)]
    [InlineData(3, 0)]
    public void A_compaction_drops_the_entries_up_to_its_base(int @base, int left)
    {
        var cache = new EntryCache(new("cache", 1_000));
        cache.Append(Entries(1, 1, 1, 1), Durable);
        cache.Append(LogSlice.Empty, Durable);

        cache.DropThrough(At(@base));

        Assert.Null(cache.Read(At(@base), At(3), 1_000));
        Assert.Equal(left, cache.Read(At(@base + 1), At(9), 1_000)?.Count ?? 0);
    }

    private static IEnumerable<EntryId> Read(EntryCache cache, int from, int through) =>
        cache.Read(At(from), At(through), int.MaxValue)!.Ids();
}
