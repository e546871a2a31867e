using RaftAkka.Protocol.Entries;
using RaftAkka.Protocol.Sessions;
using RaftAkka.Testing;

namespace RaftAkka.KeyValue.Tests;

public sealed class LimitsTests
{
    private readonly Store _store = new();

    [Theory]
    [InlineData(0, ReplyStatus.KeyOutOfLimits)]
    [InlineData(1, ReplyStatus.Done)]
    [InlineData(KeyValueLimits.KeyBytesMax, ReplyStatus.Done)]
    [InlineData(KeyValueLimits.KeyBytesMax + 1, ReplyStatus.KeyOutOfLimits)]
    internal void A_key_has_1_to_1024_bytes(int keyBytes, ReplyStatus status)
    {
        var key = new byte[keyBytes];

        Assert.Equal(status, _store.StatusOf(Request.Put(key, "v"u8)));
        Assert.Equal(status, _store.StatusOf(Request.SwapIfValue(key, "v"u8, "w"u8)));
        Assert.Equal(status, _store.StatusOf(Request.SwapIfAbsent(key, "w"u8)));
        Assert.Equal(status, _store.StatusOf(Request.SwapIfRevision(key, 1, "w"u8)));
        Assert.Equal(status, _store.StatusOf(Request.Delete(key)));
        Assert.Equal(status, _store.StatusOfQuery(Request.Get(key)));
    }

    [Theory]
    [InlineData(0, ReplyStatus.Done)]
    [InlineData(KeyValueLimits.KeyBytesMax, ReplyStatus.Done)]
    [InlineData(KeyValueLimits.KeyBytesMax + 1, ReplyStatus.KeyOutOfLimits)]
    internal void A_prefix_has_up_to_1024_bytes(int prefixBytes, ReplyStatus status)
    {
        Assert.Equal(status, _store.StatusOfQuery(Request.List(new byte[prefixBytes], [], 1)));
        Assert.Equal(status, _store.StatusOfQuery(Request.List([], new byte[prefixBytes], 1)));
    }

    [Theory]
    [InlineData(KeyValueLimits.ValueBytesMax, ReplyStatus.Done)]
    [InlineData(KeyValueLimits.ValueBytesMax + 1, ReplyStatus.ValueOutOfLimits)]
    internal void A_value_has_up_to_1_MiB(int valueBytes, ReplyStatus status)
    {
        var value = new byte[valueBytes];

        Assert.Equal(status, _store.StatusOf(Request.Put("k"u8, value)));
        Assert.Equal(status, _store.StatusOf(Request.SwapIfAbsent("k"u8, value)));
        Assert.Equal(status, _store.StatusOf(Request.SwapIfRevision("k"u8, 1, value)));
        Assert.Equal(status, _store.StatusOf(Request.SwapIfValue("k"u8, value.AsSpan(1), "1"u8)));
    }

    [Fact]
    [Needs(Need.LongRun)]
    public void A_range_query_that_would_sort_too_many_entries_is_refused()
    {
        for (var key = 0; key <= KeyValueLimits.ScannedEntriesMax; key++) _store.Apply(Request.Put(BitConverter.GetBytes(key), []));

        var sorted = new RangeQuery(KeyRange.All) { SortBy = RangeSort.Value, Limit = 1 };
        Assert.Equal(ReplyStatus.TooManyEntries, _store.StatusOfQuery(Request.ReadRange(sorted)));
        Assert.Equal(ReplyStatus.Done, _store.StatusOfQuery(Request.ReadRange(sorted with { SortBy = RangeSort.Key })));
        Assert.Equal(ReplyStatus.Done, _store.StatusOfQuery(Request.ReadRange(sorted with { CountOnly = true })));
    }

    // They run on the threads of the log and of the sockets.
    [Fact]
    public void Only_requests_for_a_single_key_never_take_long()
    {
        byte[][] quick =
        [
            Request.Put("a"u8, "1"u8), Request.Delete("a"u8), Request.SwapIfAbsent("a"u8, "1"u8),
            Request.SwapIfRevision("a"u8, 1, "1"u8), Request.Get("a"u8), [], [1],
        ];
        byte[][] slow =
        [
            Request.List([], [], 1), Request.ReadRange(new RangeQuery(KeyRange.All)), Request.Compact(1),
            Request.Transact(new Transaction()),
        ];

        Assert.All(quick, request => Assert.False(_store.Machine.IsLong(request)));
        Assert.All(slow, request => Assert.True(_store.Machine.IsLong(request)));
    }

    [Fact]
    public void A_refused_command_changes_nothing()
    {
        _store.Put("a", "1");
        var before = _store.Machine.Digest();

        _store.Apply(Request.Put([], "v"u8));
        _store.Apply(Request.Put("a"u8, new byte[KeyValueLimits.ValueBytesMax + 1]));
        _store.Apply([]);

        Assert.Equal(before, _store.Machine.Digest());
    }

    [Fact]
    public void The_largest_commands_fit_into_a_log_entry()
    {
        var key = new byte[KeyValueLimits.KeyBytesMax];
        var value = new byte[KeyValueLimits.ValueBytesMax];
        byte[][] largest =
        [
            Request.Put(key, value),
            Request.SwapIfRevision(key, 1, value),
            Request.SwapIfValue(key, value.AsSpan(1), [1]),
        ];

        Assert.All(largest, command =>
        {
            var batch = CommandBatch.Encode(
                new SessionId(1), default, [new Command(new SequenceNumber(1), command)]);
            Assert.True(batch.Length <= RecordCodec.PayloadBytesMax);
        });
    }
}
