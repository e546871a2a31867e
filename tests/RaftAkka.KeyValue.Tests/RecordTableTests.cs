using RaftAkka.KeyValue.Storage;
using RaftAkka.Machine;

namespace RaftAkka.KeyValue.Tests;

public sealed class RecordTableTests
{
    private readonly Store _store = new();

    [Fact]
    public void A_record_only_changes_at_the_expected_version()
    {
        Assert.True(Change("a", expected: 0, [1]));
        Assert.False(Change("a", expected: 0, [2]));
        Assert.True(Change("a", expected: 1, [3]));

        var (isApplied, table) = RecordChange.ReadReply(_store.Apply(RecordChange.None.Encode(), level: 2));

        Assert.Equal((false, 2), (isApplied, table.Version));
        Assert.Equal([3], table.Find("a")!.Value);
        Assert.True(Change("a", expected: 2, null));
        Assert.Empty(_store.Machine.State.Records.Records);
    }

    [Fact]
    public void Records_are_apart_from_keys_revisions_and_the_limit_of_the_store()
    {
        _store.Put("k", "v");
        _store.Apply(Request.Configure(new KeyValueSettings { StoreBytesMax = 1 }));

        Assert.True(Change("a", expected: 0, [1]));

        Assert.Equal((1, 1), (_store.Machine.Revision, _store.Machine.Count));
        Assert.Equal(ReplyStatus.Malformed, _store.StatusOfQuery(RecordChange.None.Encode()));
    }

    [Fact]
    public void Records_are_in_snapshots_and_digests()
    {
        _store.Apply(Request.Transact(new(), Dialect.Etcd), level: 1);
        var without = Compared(_store.Machine);
        Change("b", expected: 0, [1, 2]);
        Change("a", expected: 0, []);

        var restored = _store.Restored().Machine;

        Assert.Equal([1, 2], restored.State.Records.Find("b")!.Value);
        Assert.Equal(Compared(_store.Machine), Compared(restored));
        Assert.NotEqual(without, Compared(restored));
        Assert.Same(restored.State.Records, restored.State.SkipTo(100).Records);
    }

    [Theory, InlineData(4096), InlineData(4097), InlineData(100_000), InlineData(RecordTable.ValueBytesMax)]
    public void A_large_record_is_restored_whole(int length)
    {
        var value = new byte[length];
        new Random(length).NextBytes(value);
        Change("a", expected: 0, value);

        Assert.Equal(value, _store.Restored().Machine.State.Records.Find("a")!.Value);
    }

    [Fact]
    public void A_restored_store_is_full_until_the_refused_data_fits()
    {
        Change("a", expected: 0, [1]);
        _store.Apply(Request.Configure(new KeyValueSettings { StoreBytesMax = 10 }));
        _store.Put("k", "1234");
        Assert.Equal(ReplyStatus.StoreFull, StatusOf(Request.Put("l"u8, "12345"u8)));

        var restored = _store.Restored();

        Assert.Equal(1, restored.Machine.State.FullSince);
        restored.Put("k", "123");
        Assert.Null(restored.Machine.State.FullSince);
    }

    [Fact]
    public void The_table_has_a_limit()
    {
        var value = new byte[RecordTable.ValueBytesMax];
        Change("a", expected: 0, value);

        Assert.Equal(ReplyStatus.ValueOutOfLimits, StatusOf(new RecordChange("b", 0, value).Encode()));
    }

    [Fact]
    public void A_guard_refuses_commands_and_queries_after_a_change_of_the_records()
    {
        var (put, range) = (Request.Put("k"u8, "v"u8), Request.ReadRange(new RangeQuery(KeyRange.All)));
        Change("a", expected: 0, [1]);

        Assert.Equal(1, Guard.NewerVersionIn(_store.Apply(new Guard(0).Around(put), level: 2)));
        Assert.Equal(1, Guard.NewerVersionIn(_store.Machine.Query(new Guard(0).Around(range))));
        Assert.Equal(
            1, Guard.NewerVersionIn(((IReadViews)_store.Machine).Capture(new Guard(0).Around(range))()));
        Assert.Null(_store.Get("k"));

        Assert.Equal(ReplyStatus.Done, StatusOf(new Guard(1).Around(put)));
        Assert.Single(ReplyReader.Range(_store.Machine.Query(new Guard(1).Around(range)))!.Entries);
    }

    [Fact]
    public void A_waiting_poll_gets_no_change_from_after_a_change_of_the_records()
    {
        var watch = new Guard(0).Around(Request.Watching(new(new WatchQuery("k"), new WatchCursor(0))));
        using var poll = _store.Machine.BeginPoll(watch, () => { })!;
        Assert.False(poll.TryAnswer(out _));

        Change("a", expected: 0, [1]);
        _store.Put("k", "secret");

        Assert.True(poll.TryAnswer(out var answer));
        Assert.Equal(1, Guard.NewerVersionIn(answer));
    }

    [Theory, InlineData("a", false), InlineData("b", true)]
    public void A_guard_protects_the_keys_of_leases(string prefix, bool holds)
    {
        var lease = _store.Grant(7, seconds: 10);
        _store.Put("b1", "v", lease);
        var attach = new Transaction { Else = [Operation.Put("a1", "v", lease)] };
        byte[][] requests =
        [
            Request.Transact(new() { Then = [Operation.Run(attach)] }),
            Request.Leasing(new RenewLeases([lease])),
            Request.Leasing(new RevokeLease(lease)),
        ];

        Assert.All(requests, request => Assert.Equal(
            holds ? ReplyStatus.Done : ReplyStatus.KeyOutsideLease,
            StatusOf(new Guard(0, [KeyRange.Prefix(prefix)]).Around(request))));
    }

    [Theory, InlineData("b2", true), InlineData("d", true), InlineData("z", true)]
    [InlineData("a", false), InlineData("c", false), InlineData("d1", false), InlineData("f", false)]
    public void A_guard_finds_a_key_of_a_lease_in_every_gap_of_its_ranges(string key, bool holds)
    {
        var lease = _store.Grant(7, seconds: 10);
        foreach (var one in (string[])["b", "b1", "e1", "e2", "x", key]) _store.Put(one, "v", lease);
        var guard = new Guard(0, [KeyRange.Prefix("b"), "d", KeyRange.Prefix("e"), KeyRange.From("x")]);

        var status = StatusOf(guard.Around(Request.Leasing(new RenewLeases([lease]))));

        Assert.Equal(holds ? ReplyStatus.Done : ReplyStatus.KeyOutsideLease, status);
    }

    [Fact]
    public void Records_need_the_role_admin_and_a_guard_hides_nothing()
    {
        var policy = new KeyValuePolicy();

        Assert.True(policy.NeedsAdmin(RecordChange.None.Encode()));
        Assert.True(policy.NeedsAdmin(new Guard(0).Around(Request.Compact(1))));
        Assert.Equal(ReplyStatus.Malformed, StatusOf(new Guard(0).Around(RecordChange.None.Encode())));
        Assert.Equal(
            ReplyStatus.Malformed, StatusOf(new Guard(0).Around(new Guard(0).Around(Request.Compact(0)))));
    }

    private static byte[] Compared(KeyValueMachine machine)
    {
        using var bytes = new MemoryStream();
        using (var state = machine.CaptureDigest()) state.WriteTo(bytes);
        return bytes.ToArray();
    }

    private ReplyStatus? StatusOf(byte[] command) => ReplyReader.Status(_store.Apply(command, level: 2));

    private bool Change(string name, long expected, byte[]? value) =>
        RecordChange.ReadReply(_store.Apply(new RecordChange(name, expected, value).Encode(), level: 2))
            .IsApplied;
}
