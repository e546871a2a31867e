using RaftAkka.Machine;
using RaftAkka.Protocol.Entries;
using RaftAkka.Testing;

namespace RaftAkka.KeyValue.Tests;

public sealed class LeaderCommandTests
{
    private const long Now = 1_800_000_000_000_000;

    private readonly Store _store = new();

    [Fact]
    public void A_full_store_refuses_every_kind_of_growth_also_after_a_snapshot()
    {
        _store.PutEach(["a", "b"]);
        _store.Put("leased", "v", _store.Grant(1, seconds: 10));
        Lead(LeaderCommandKind.LimitMemory, ((IManagedState)_store.Machine).Usage.Memory);

        byte[][] growing =
        [
            Request.Put("c"u8, []), Request.Put("a"u8, "vv"u8), Request.SwapIfAbsent("c"u8, []),
            Request.SwapIfRevision("a"u8, 1, "vv"u8),
            Request.Transact(new() { Then = [Operation.Put("a", "v", new LeaseId(1))] }),
            Request.Leasing(new GrantLease(new LeaseId(2), TimeSpan.FromSeconds(1))),
        ];

        Assert.All(growing, command => Assert.Equal(ReplyStatus.StoreFull, _store.StatusOf(command)));
        Assert.All(growing.Select(_store.Restored().StatusOf), s => Assert.Equal(ReplyStatus.StoreFull, s));
    }

    [Fact]
    public void A_store_beyond_its_limit_keeps_its_keys_and_history_and_can_shrink()
    {
        _store.PutEach(["a", "b", "c"]);
        Lead(LeaderCommandKind.LimitMemory, 1);

        _store.Put("a", "w");
        _store.Delete("b");

        Assert.Equal("a=w c=v", _store.Restored().StateAt(5));
        Assert.Equal("a=v", _store.Restored().StateAt(1));
    }

    [Fact]
    public void A_configured_limit_replaces_the_automatic_one_until_it_is_removed()
    {
        Lead(LeaderCommandKind.LimitMemory, 1);

        _store.Apply(Request.Configure(new KeyValueSettings { StoreBytesMax = 100 }));
        Assert.Equal(ReplyStatus.Done, _store.StatusOf(Request.Put("a"u8, [])));

        _store.Apply(Request.Configure(new KeyValueSettings()));
        Assert.Equal(ReplyStatus.StoreFull, _store.StatusOf(Request.Put("b"u8, [])));
    }

    [Fact]
    public void A_history_that_is_configured_too_large_stays_within_the_memory_limit()
    {
        _store.Apply(Request.Configure(new KeyValueSettings { HistoryBytesMax = long.MaxValue }));
        Lead(LeaderCommandKind.LimitMemory, 20 << 20);

        _store.PutEach(Enumerable.Repeat("a", 25), new string('x', 1 << 20));

        Assert.InRange(_store.Status().HistoryBytes, 17 << 20, 19 << 20);
    }

    [Fact]
    public void A_client_cannot_send_a_command_of_the_leader() => Assert.All(
        Enum.GetValues<LeaderCommandKind>(),
        kind => Assert.Equal(ReplyStatus.Malformed, _store.StatusOf(new LeaderCommand(kind, Now).Encode())));

    [Fact]
    public void Keys_keep_their_revisions_when_the_store_skips_ahead_and_a_new_history_begins()
    {
        _store.PutEach(["a", "b", "c"]);
        _store.Delete("c");

        Lead(LeaderCommandKind.SkipRevisions, Now);
        Assert.Equal(2, _store.Get("b")!.ModRevision);

        Assert.Equal(new KeyVersion(2, Now + 1, 2), _store.Put("b", "w"));
        _store.PutEach(["c", "a"], "w");
        Assert.Equal("a=v b=v", _store.StateAt(Now));
        Assert.Equal(_store.Machine.Digest(), _store.Restored().Machine.Digest());
    }

    [Theory]
    [InlineData(1)]
    [InlineData(50)]
    public void A_waiting_watch_ends_because_the_lost_revisions_may_have_changed_its_keys(long seen)
    {
        _store.Put("a", "v");
        var watch = new WatchRequest(new WatchQuery(KeyRange.Key("z")), new(seen), IsCurrent: false);
        var isWoken = false;
        using var poll = _store.Machine.BeginPoll(Request.Watching(watch), () => isWoken = true)!;
        Assert.False(poll.TryAnswer(out _));

        Lead(LeaderCommandKind.SkipRevisions, Now);

        Assert.True(isWoken);
        Assert.True(poll.TryAnswer(out var answer));
        Assert.Equal(ReplyStatus.Compacted, ReplyReader.Status(answer));
    }

    [Fact]
    public void The_revision_also_moves_far_ahead_if_the_clock_is_behind()
    {
        Lead(LeaderCommandKind.SkipRevisions, Now);

        Lead(LeaderCommandKind.SkipRevisions, 1);

        Assert.InRange(_store.Status().Revision, Now + 1_000_000_000_000, 1L << 53);
    }

    private void Lead(LeaderCommandKind kind, long number) =>
        _store.Machine.Apply(new() { Body = new LeaderCommand(kind, number).Encode(), IsFromLeader = true });
}
