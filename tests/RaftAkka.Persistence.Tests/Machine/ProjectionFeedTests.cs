using System.Text;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Catalog;
using RaftAkka.Persistence.Copying;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Moving;
using RaftAkka.Persistence.Projections;
using RaftAkka.Persistence.Purging;
using RaftAkka.Persistence.Queries;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Persistence.Storage;
using RaftAkka.Persistence.Views;
using RaftAkka.Persistence.Wire;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;
using static RaftAkka.JournalTesting.DirectJournal;
using static RaftAkka.Persistence.Tests.Machine.ReminderStateTests;

namespace RaftAkka.Persistence.Tests.Machine;

/// <summary>
/// What the journal keeps for the projection "p". In a feed, "zoe 1" is an event, and "zoe 0" a notice.
/// </summary>
public sealed class ProjectionFeedTests : IDisposable
{
    private const long Resumed = 1L << 51;

    private static readonly byte[] P = Name("p");
    private static readonly byte[] Zoe = Name("zoe");

    private readonly DirectJournal _journal = new();

    public ProjectionFeedTests()
    {
        _journal.Apply(new AdoptCatalog());
        Register("p");
    }

    private ProjectionClient Client => new(() => _journal.Client);

    [Fact]
    public async Task A_deleted_event_stays_until_the_projection_has_passed_it()
    {
        Write("zoe", 1, 3);
        Store(offset: 1);

        _journal.Apply(new DeleteEvents(Zoe, 3));

        Assert.Equal(["zoe 2", "zoe 3"], await FeedAsync());
        Assert.Equal(1, (await Client.GetStatusAsync("p")).Offset);
        Store(offset: 3);
        Assert.Equal(
            ["P 5065", "P 5070"],   // Only the history of handled events and the record remain.
            _journal.Dump().Where(pair => pair[0] is 'P' or 'O').Select(pair => pair[..6]));
    }

    [Fact]
    public async Task The_notice_comes_between_the_two_lives_of_an_id()
    {
        Write("zoe", 1, 2);
        _journal.Apply(new DeleteEvents(Zoe, 1));
        await EraseAsync();
        Write("zoe", 1);

        Assert.Equal(["zoe 1", "zoe 2", "zoe 0", "zoe 1"], await FeedAsync());
    }

    [Fact]
    public async Task An_erased_event_reaches_no_view_no_query_and_no_later_projection()
    {
        var selection = new ViewSelection([], []).Encode();
        _journal.Apply(new RegisterView(Name("v"), selection, Token: 1));
        Write("zoe", 1);
        await EraseAsync();

        Register("later");

        var query = new ReadView(Name("v"), selection, new(Token: 1, BegunAt: 0), After: 0);
        var view = await _journal.Client.QueryAsync(query, default);
        var all = await _journal.Client.ReadAsync(Source.All, [], 0, long.MaxValue, default);
        Assert.Equal(["zoe 0"], Show(view.Items));
        Assert.Empty(Show(all.Items));
        Assert.Empty(await FeedAsync("later"));
    }

    [Theory]
    [InlineData(0, "zoe 2, ann 1, ann 2, zoe 0")]
    [InlineData(2, "ann 1, ann 2, zoe 0")]
    public async Task A_reset_keeps_the_deleted_events_after_its_offset_that_were_never_passed(
        long after, string feed)
    {
        Write("zoe", 1, 2);
        Write("ann", 1, 2);
        Store(offset: 1);
        _journal.Apply(new DeleteEvents(Name("ann"), 1));
        await EraseAsync();

        await Client.ResetAsync("p", after);

        Assert.Equal(feed, string.Join(", ", await FeedAsync()));
        Store(offset: 5);
        AssertNoTrace();
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task A_removal_or_a_reset_to_the_end_leaves_nothing_of_the_id(bool removes)
    {
        Write("zoe", 1);
        await EraseAsync();

        await (removes ? Client.RemoveAsync("p") : Client.ResetAsync("p", long.MaxValue));

        AssertNoTrace();
    }

    [Fact]
    public async Task A_large_erase_takes_bounded_steps_and_hides_its_rest_from_those_who_owe_it_nothing()
    {
        Register("reset");
        Register("behind");
        Write("zoe", 1, 5000);
        await Client.ResetAsync("reset", afterOffset: 5000);
        _journal.Apply(new EraseId(Zoe));
        Assert.Equal(JournalLimits.DeleteKeysMax / 4, 5000 - _journal.KindsOfKeys().Count(key => key == 'O'));

        await Client.ResetAsync("reset");
        await Client.ResetAsync("behind");
        Register("later");
        _journal.Reopen();

        await AssertFeedsAsync();
        await _journal.Client.FinishErasesAsync([], default);
        await AssertFeedsAsync();
        Assert.DoesNotContain('f', _journal.KindsOfKeys());

        async Task AssertFeedsAsync()
        {
            Assert.Equal(5001, (await FeedAsync()).Count);
            Assert.Equal(5001, (await FeedAsync("behind")).Count);
            Assert.Equal(["zoe 0"], await FeedAsync("reset"));
            Assert.Empty(await FeedAsync("later"));
        }
    }

    [Fact]
    public async Task A_hundred_thousand_erased_events_arrive_in_order_and_go_page_by_page()
    {
        for (var first = 1; first < 100_000; first += 10_000) Write("zoe", first, 10_000);
        await EraseAsync();

        var numbers = new List<long>();
        for (var after = 0L; after <= 100_000;)
        {
            var query = new ReadSlices(P, Worker: 0, Token: 1, after, 64 * 1024) { TakesNotices = true };
            var page = (await _journal.Client.QueryAsync(query, default))!;
            numbers.AddRange(
                page.ReadItems().Select(item => EventFields.OfRecord(item.Bytes.Span, out _).SequenceNr));
            Store(after = page.Reached);
        }

        Assert.Equal([.. Enumerable.Range(1, 100_000), 0L], numbers);
        AssertNoTrace();
    }

    [Fact]
    public async Task A_restore_that_repeats_an_erase_gives_the_notice_again()
    {
        Write("zoe", 1, 2);
        Store(offset: 1, new AddToTotal(Zoe, 1));
        var (restore, backups) = (_journal.Backup(), new BackedUpErases());
        var erase = new EraseWithRecipients(Zoe, []);
        _journal.Apply(erase);
        using var later = _journal.OpenView();
        var data = Assert.Single(backups.Describe([backups.Find(erase.Encode())!], later));

        restore();
        var repeat = new LeaderCommand(LeaderCommandKind.RepeatErase, Number: 1) { Data = data };
        _journal.Machine.Apply(new CommittedCommand { IsFromLeader = true, Body = repeat.Encode() });
        _journal.Machine.Apply(new CommittedCommand { LossTime = Resumed });

        Assert.Equal(["zoe 2", "zoe 0"], await FeedAsync());
        Store(Resumed + 1);
        AssertNoTrace();
    }

    [Fact]
    public async Task The_notice_removes_the_total_and_the_failure_that_an_erased_event_has_left()
    {
        Write("zoe", 1, 3);
        await EraseAsync();
        var skip = new RecordSkip(Zoe, 2, new SkipDetails(2, 0, "bad").Encode());
        Store(offset: 2, new AddToTotal(Zoe, 5), new AddToTotal(Name("tea"), 7), skip);
        Store(offset: 2, new RecordFailure(Name("event 3 of zoe")));
        await _journal.Client.FinishErasesAsync([], default);
        Assert.Single((await Client.GetStatusAsync("p")).Failures);

        Store(offset: 4);

        AssertNoTrace();
        Assert.Equal(7, await Client.GetTotalAsync("p", "tea"));
    }

    [Fact]
    public async Task An_erased_event_cancels_a_reminder_but_schedules_none_for_the_next_life()
    {
        var due = DateTimeOffset.UnixEpoch;
        _journal.Apply(Change(Due("mail", "canceled", due)));
        Write("zoe", 1);
        await EraseAsync();
        Write("zoe", 1);
        var cancel = Due("mail", "canceled", due) with { Action = ReminderAction.Cancel };

        Store(offset: 3, EditsAt(1, cancel, Due("mail", "old", due)), EditsAt(3, Due("mail", "new", due)));

        var pending = await ListAsync(_journal.Client.ListRemindersAsync([], 9, default));
        Assert.Equal("new", Assert.Single(pending).Key);

        static EditReminders EditsAt(long offset, params ReminderEdit[] edits) =>
            new(Zoe, ReminderEdit.Encode(edits)) { Offset = offset };
    }

    [Theory, InlineData(true, true), InlineData(true, false), InlineData(false, true)]
    public async Task An_erased_event_emits_nothing_to_an_id_that_was_erased_after_it(
        bool isCauseErased, bool hasTargetEvents)
    {
        if (hasTargetEvents) Write("invoice", 1);
        Write("zoe", 1);
        var cause = hasTargetEvents ? 2 : 1;
        if (isCauseErased) await EraseAsync();
        await _journal.Client.EraseAsync(Name("invoice"), default);

        Store(cause, EmitTo("invoice"), EmitTo("ledger"));

        var all = await _journal.Client.ReadAsync(Source.All, [], cause, long.MaxValue, default);
        Assert.Equal(isCauseErased ? ["ledger 1"] : ["invoice 1", "ledger 1"], Show(all.Items));

        EmitEvent EmitTo(string id) => new(Name(id), WriteOf(id, 0, (1, 0, [])).Events) { Offset = cause };
    }

    [Fact]
    public async Task After_a_change_of_the_tag_a_worker_passes_the_kept_events_without_it()
    {
        Write("zoe", 1);
        _journal.Apply(new DeleteEvents(Zoe, 1));

        _journal.Apply(new RegisterProjection(P, Name("t"), Workers: 1));
        _journal.Apply(new ClaimSlices(P, Worker: 0, Token: 1, Name("t")));

        var query = new ReadSlices(P, Worker: 0, Token: 1, After: 0) { TakesNotices = true };
        var page = (await _journal.Client.QueryAsync(query, default))!;
        Assert.Equal((1, 0, SlicePage.PassedMax), (page.Reached, page.Items.Length, page.Passed));
    }

    [Fact]
    public async Task An_operator_skips_an_erased_event_and_its_notice_without_a_record()
    {
        Write("zoe", 1);
        await EraseAsync();

        await Client.SkipAsync("p", 1);
        await Client.SkipAsync("p", 2);

        AssertNoTrace();
    }

    [Fact]
    public async Task A_notice_ends_the_poll_of_a_projection_with_a_tag_and_counts_as_its_lag()
    {
        var (name, tag) = (Name("tagged"), Name("t"));
        _journal.Apply(new RegisterProjection(name, tag, Workers: 1));
        _journal.Apply(new ClaimSlices(name, Worker: 0, Token: 1, tag));
        Write("zoe", 1);
        var waiting = _journal.Client.PollAsync(new PollSlices(name, 0, Token: 1, After: 1), default);
        _journal.Now += TimeSpan.FromDays(1);

        await EraseAsync();

        Assert.Equal(0, _journal.WaitingPolls);
        Assert.Equal(1, (await waiting)!.Reached);
        var progress = (await Client.ReadAsync(name, default))!;
        Assert.Equal((1, _journal.Now.UtcTicks), (progress.Offset, progress.PendingTicks));
    }

    [Fact]
    public async Task A_worker_of_the_last_release_gets_no_notice_and_stores_on_both_sides_of_it()
    {
        Write("zoe", 1);
        await EraseAsync();

        var before = await _journal.Client.QueryAsync(new ReadSlices(P, 0, Token: 1, After: 0), default);
        Store(before!.Reached, new AddToTotal(Zoe, 5));
        var behind = await _journal.Client.QueryAsync(new ReadSlices(P, 0, 1, before.Reached), default);
        Store(behind!.Reached);

        Assert.Equal(["zoe 1"], Show(before.Items));
        Assert.Equal((1, 0, SlicePage.PassedMax), (before.Reached, behind.Items.Length, behind.Passed));
        AssertNoTrace();
    }

    [Fact]
    public async Task A_recovery_moves_kept_events_and_notices_with_the_events_around_them()
    {
        Write("ann", 1, 2);
        Write("zoe", 1);
        Write("ann", 3);
        await EraseAsync();
        Write("zoe", 1);
        Store(offset: 2);

        var loss = new LeaderCommand(LeaderCommandKind.SkipRevisions, Resumed) { CommittedOffset = 1 };
        _journal.Machine.Apply(new CommittedCommand { LossTime = Resumed, Body = loss.Encode() });

        Assert.Equal(["zoe 1", "ann 3", "zoe 0", "zoe 1"], await FeedAsync());
        var page = await _journal.Client.QueryAsync(new ExportProjections(default), default);
        Assert.Throws<InvalidOperationException>(() => ProjectionPairs.RefuseErased(page));
        Store(Resumed + 5);
        Assert.Empty(await HoldersAsync());
    }

    [Fact]
    public async Task A_purge_names_a_holder_with_the_command_for_its_state()
    {
        Write("zoe", 1);
        await EraseAsync();
        Assert.Matches("start an instance.*projections remove p'", Assert.Single(await HoldersAsync()));

        Store(offset: 0, new RecordFailure(Name("event 1 of zoe")));
        Assert.Contains("projections skip p", Assert.Single(await HoldersAsync()), StringComparison.Ordinal);

        Store(offset: 1);
        _journal.Apply(new PauseProjection(P));
        Assert.Contains("resume p'", Assert.Single(await HoldersAsync()), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_export_waits_for_erased_events_and_takes_deleted_events_and_notices_along()
    {
        Write("zoe", 1);
        Write("ann", 1);
        _journal.Apply(new DeleteEvents(Name("ann"), 1));
        await EraseAsync();
        var records = new RaftRecords(_journal.Client).Export();
        var refusal = Assert.Throws<InvalidOperationException>(records.ToList).Message;
        Assert.StartsWith("The projection 'p' has yet to handle erased", refusal, StringComparison.Ordinal);
        Assert.Contains("resume p'", refusal, StringComparison.Ordinal);
        var withheld = (await ExportAsync()).ReadPairs().First(pair => ProjectionFeed.Owns(pair.Key));
        Assert.Empty(withheld.Value);
        Store(offset: 1);

        using var copy = new DirectJournal();
        var import = new ImportProjections(await ExportAsync());
        copy.Apply(new ImportEvents(After: 0, LastOffset: 3));
        copy.Apply(import with { NeedsCatalog = true });
        copy.Apply(new EndImport(3));

        Assert.Equal(["ann 1", "zoe 0"], await FeedAsync("p", copy));
        Assert.NotNull(copy.Machine.Validate(import.Encode()));

        Task<PairPage> ExportAsync() => _journal.Client.QueryAsync(new ExportProjections(default), default);
    }

    [Fact]
    public async Task Before_the_adoption_nothing_is_kept_not_even_by_the_later_steps_of_an_erase()
    {
        using var held = new DirectJournal();
        held.Apply(new RegisterProjection(P, default, Workers: 1));
        held.Apply(WriteOf("zoe", 0, [.. Enumerable.Range(1, 7000).Select(at => (at, 0, (string[])[]))]));
        held.Apply(new DeleteEvents(Zoe, 1));
        held.Apply(new EraseId(Zoe));

        held.Apply(new AdoptCatalog());
        await held.Client.FinishErasesAsync([], default);

        Assert.Empty(await FeedAsync("p", held));
    }

    public void Dispose()
    {
        Assert.Empty(_journal.BrokenInvariants());
        _journal.Dispose();
    }

    private static List<string> Show(ReadOnlyMemory<byte> items) =>
    [
        .. Page.ReadItems(items).Select(item => EventFields.OfRecord(item.Bytes.Span, out var id) is var next
            ? $"{Encoding.UTF8.GetString(id)} {next.SequenceNr}"
            : ""),
    ];

    private void Register(string name)
    {
        _journal.Apply(new RegisterProjection(Name(name), default, Workers: 1));
        _journal.Apply(new ClaimSlices(Name(name), Worker: 0, Token: 1, default));
    }

    private void Write(string id, int first, int count = 1) => _journal.Apply(
        WriteOf(id, first - 1, [.. Enumerable.Range(first, count).Select(at => (at, 0, (string[])[]))]));

    private void Store(long offset, params ProjectionEffect[] effects) => Assert.True(
        _journal.Apply(new StoreOffset(P, Worker: 0, Token: 1, offset, effects)) is Done or StoredUnlisted);

    private Task<EraseContinues?> EraseAsync() => _journal.Client.EraseAsync(Zoe, default);

    private Task<List<string>> HoldersAsync() =>
        ProjectionHolders.ExplainAsync(_journal.Client, Gaps.Limit, TimeSpan.Zero, default);

    private async Task<List<string>> FeedAsync(string name = "p", DirectJournal? other = null)
    {
        var journal = other ?? _journal;
        var claimed = (SlicesClaimed)journal.Apply(new ClaimSlices(Name(name), Worker: 0, Token: 1, default));
        var query = new ReadSlices(Name(name), Worker: 0, Token: 1, claimed.After) { TakesNotices = true };
        return Show((await journal.Client.QueryAsync(query, default))!.Items);
    }

    private void AssertNoTrace() => Assert.DoesNotContain(
        _journal.Dump(), pair => pair.Contains(Convert.ToHexString(Zoe), StringComparison.Ordinal));
}
