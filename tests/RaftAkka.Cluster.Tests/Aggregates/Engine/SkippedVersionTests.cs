using System.Collections.Immutable;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Persistence.Catalog;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Snapshots;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;
using static RaftAkka.Cluster.Aggregates.AggregateFailure;

namespace RaftAkka.Cluster.Tests.Aggregates.Engine;

/// <summary>A version never means two states. Snapshots come after three events here.</summary>
public sealed class SkippedVersionTests : CopyTest
{
    // The times of two restores, at which the offsets resume.
    private const long First = 1L << 51, Second = First + 1_000_000;

    public SkippedVersionTests()
    {
        Start<SignedCart>();
        StartReader<SignedCart>();
        Caller = NewCaller<SignedCart>();
        Journal.Apply(new AdoptCatalog());
    }

    [Fact]
    public void After_a_restore_no_event_gets_a_lost_version()
    {
        AddEach("a");
        var restore = Journal.Backup();
        AddEach("lost");

        Lose(restore, First);

        Assert.Equal("1 to 1", Store());
        Assert.Equal($"1 to {First + 2}", Store("b", "c"));
        Assert.Equal($"{First + 2} to {First + 3}", Store("d"));
        Start<SignedCart>();
        Assert.Equal(["a", "b", "c", "d"], ItemsOf());
        Assert.Equal([1, First + 1, First + 2, First + 3], HistoryOf().Select(one => one.Version));
    }

    [Fact]
    public void Neither_does_an_id_that_was_created_in_the_lost_part()
    {
        var restore = Journal.Backup();
        AddEach("lost");

        Lose(restore, First);

        Assert.Equal($"0 to {First + 1}", Store("a"));
        Start<SignedCart>();
        Assert.Equal(["a"], ItemsOf());
    }

    [Fact]
    public void A_second_restore_of_one_backup_repeats_no_version_of_the_first()
    {
        AddEach("a");
        var restore = Journal.Backup();
        Lose(restore, First);
        AddEach("lost");

        Lose(restore, Second);

        Assert.Equal($"1 to {Second + 1}", Store("b"));
        Fails(ReadInto([], after: First + 1), HistoryReplaced);
    }

    [Fact]
    public void A_lost_version_fails_a_read_a_follower_and_a_query_and_a_surviving_one_serves()
    {
        AddEach("a");
        var restore = Journal.Backup();
        AddEach("lost");
        Lose(restore, First);
        Fails(ReadInto([], after: 2), HistoryReplaced, "It names version 2");
        var seen = new List<AggregateEvent>();
        _ = ReadInto(seen, after: 1, follows: true);

        AddEach("b", "c");

        Fails(ReadInto([], after: 2, follows: true), HistoryReplaced);
        Fails(ItemsAt(2), HistoryReplaced);
        Assert.Equal([First + 1, First + 2], seen.Select(one => one.Version));
        Assert.Equal(["a"], End(ItemsAt(1)));
        Assert.Equal(["a", "b"], End(ItemsAt(First + 1)));
    }

    [Fact]
    public void A_recovery_renumbers_the_events_whose_versions_another_leader_may_have_given_away()
    {
        AddEach("a", "b", "c");
        Assert.Equal(3, LastSnapshot());

        Lose(restore: () => { }, First, committed: 1);

        Assert.Equal(First + 2, LastSnapshot());
        Assert.Equal([1, First + 1, First + 2], HistoryOf().Select(one => one.Version));
        Assert.Equal($"{First + 2} to {First + 3}", Store("d"));
        Assert.Equal(["a", "b", "c", "d"], ItemsOf());
        Fails(ReadInto([], after: 3), HistoryReplaced);
    }

    [Fact]
    public void Skipped_numbers_bring_no_early_snapshot_and_a_copy_crosses_them()
    {
        AddEach("a");
        Lose(restore: () => { }, First);
        Assert.Equal(["a"], FromCopy());

        AddEach("b");

        Assert.Null(LastSnapshot());
        Assert.Equal(["a", "b"], FromCopy());
        StartReader<SignedCart>();
        Assert.Equal(["a", "b"], FromCopy());
        AddEach("c");
        Assert.Equal(First + 2, LastSnapshot());
    }

    [Fact]
    public void The_journal_refuses_a_write_that_does_not_skip()
    {
        var restore = Journal.Backup();
        AddEach("lost");
        var write = Link.Requests.OfType<StoreDecisions>().Single();

        Lose(restore, First);

        Assert.IsType<WriterConflict>(Journal.Apply(write with { KnownOffset = First }));
    }

    private string Store(params string[] items) => End(Send(new AddEvents(items)));

    private void Lose(Action restore, long time, long? committed = null)
    {
        restore();
        var notice = new LeaderCommand(LeaderCommandKind.SkipRevisions, time) { CommittedOffset = committed };
        Journal.Machine.Apply(new CommittedCommand { LossTime = time, Body = notice.Encode() });
    }

    private long? LastSnapshot() =>
        End(Journal.Client.QueryAsync(new FindSnapshot(Ann, new(0, long.MaxValue)), default))
            .Header?.SequenceNr;

    private async Task<ImmutableList<string>> ItemsAt(long version)
    {
        await Services.Scheduler.Switch();
        return await Caller.QueryAtAsync<ImmutableList<string>>("ann", version, new GetItems(), default)
            .ConfigureAwait(false);
    }
}
