using System.Collections.Immutable;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Cluster.Aggregates.Storing;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Catalog;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Moving;
using RaftAkka.Persistence.Queries;
using RaftAkka.Persistence.Snapshots;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;
using RaftAkka.Testing.Disks;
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
    public void An_erased_aggregate_is_at_version_0_and_continues_after_its_last_event()
    {
        AddEach("a", "b");
        Erase();

        Assert.Equal("nobody at 0", End(AskHere(new Sign([]))));
        Assert.Equal("0 to 0", Store());
        Assert.Equal("0 to 3", Store("c"));
        Start<SignedCart>();
        Assert.Equal(["c"], ItemsOf());
        Assert.Equal(["c"], FromCopy());
        Assert.Null(LastSnapshot());
        Assert.Equal([3], HistoryOf().Select(one => one.Version));
        Assert.Empty(End(ItemsAt(0)));
        Fails(ItemsAt(2), HistoryReplaced);
        Fails(ReadInto([], after: 2, follows: true), HistoryReplaced);
    }

    [Fact]
    public void The_revision_and_the_numbers_outlast_an_erase_of_a_life_without_events()
    {
        AddEach("a", "b");
        Erase();
        Store();
        Erase();

        var state = Load();
        Assert.Equal((3, 2, true), (state.Revision, state.Erases, state.IsErased));
        Assert.Equal("0 to 3", Store("c"));
        state = Load();
        Assert.Equal((4, 2, false), (state.Revision, state.Erases, state.IsErased));
    }

    [Fact]
    public void A_restore_that_loses_an_erase_repeats_no_version_of_the_later_life()
    {
        AddEach("a");
        var restore = Journal.Backup();
        Erase();
        Assert.Equal("0 to 2", Store("lost"));

        Lose(restore, First);

        Assert.Equal($"1 to {First + 1}", Store("b"));
    }

    [Fact]
    public void An_export_keeps_the_marks_and_no_skipped_number_counts_as_deleted()
    {
        var empty = Journal.Backup();
        AddEach("a", "b");
        End(Send(new Add("a"), id: "bob"));
        Erase();
        Erase("bob");
        Store("c");
        End(Send(new Add("a"), id: "cy"));
        Erase("cy");
        Lose(restore: () => { }, First);
        End(Send(new Add("d"), id: "dee"));
        using var folder = new TempFolder();

        using (var file = new ExportFile(folder["export"]))
            new JournalCopy(new RaftRecords(Journal.Client).Export(), file, default).Run();
        empty();
        new JournalCopy(ExportFile.Read(folder["export"]), new RaftRecords(Journal.Client), default).Run();

        Start<SignedCart>();
        Assert.Equal(["c"], ItemsOf());
        Assert.Equal(["d"], ItemsOf("dee"));
        Fails(ReadInto([], after: 2), HistoryReplaced);
        var state = Load("bob");
        Assert.Equal((1, true), (state.Revision, state.IsErased));
    }

    [Fact]
    public void A_query_by_id_resumes_at_a_bare_number_unless_that_is_erased_or_lost()
    {
        AddEach("a");
        Erase();
        Store("b");
        var restore = Journal.Backup();
        Store("lost");
        Lose(restore, First);
        Store("c", "d");

        Assert.Throws<InvalidOperationException>(() => CountAfter(1));
        Assert.Throws<EventsLostException>(() => CountAfter(3));
        Assert.Equal((3, 2, 1), (CountAfter(0), CountAfter(2), CountAfter(First + 1)));

        Erase();
        Store("e", "f");

        Assert.Throws<InvalidOperationException>(() => CountAfter(First + 1));
        Assert.Equal(1, CountAfter(First + 3));

        int CountAfter(long number) => End(DirectJournal.ListAsync(
            new Feed(Journal.Client, Source.Id, Ann, isLive: false) { LastOffset = null }
                .ReadAsync(number, long.MaxValue, default))).Count;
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

    private void Erase(string id = "ann") =>
        Journal.Apply(new EraseWithRecipients(DirectJournal.Name($"cart-{id}"), [$"cart/{id}"]));

    private CommittedState Load(string id = "ann")
    {
        return End(LoadAsync());

        async Task<CommittedState> LoadAsync()
        {
            await Services.Scheduler.Switch();
            return await Services.Loader.LoadAsync(id, new(Services.Instance.Loads)).ConfigureAwait(false);
        }
    }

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
