using RaftAkka.Client;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Copying;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Queries;
using RaftAkka.Persistence.Views;
using RaftAkka.Persistence.Wire;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;
using RaftAkka.Testing;
using static RaftAkka.JournalTesting.DirectJournal;

namespace RaftAkka.Persistence.Tests.Machine;

/// <summary>What the servers store about the events that views skip.</summary>
public sealed class ViewSkipStateTests : IDisposable
{
    private const long Token = 7;

    private static readonly byte[] View = Name("v");
    private static readonly byte[] Everything = new ViewSelection([], []).Encode();

    private readonly DirectJournal _journal = new();

    public ViewSkipStateTests()
    {
        _journal.Apply(new RegisterView(View, Everything, Token));
        ReportAt(0);
        Write("secret", 2);
    }

    [Fact]
    public async Task The_first_outcome_of_a_code_stands_until_an_operator_skips_where_a_copy_is_stuck()
    {
        Skip(1);
        Assert.Null((await OnlyAsync()).Skip.IsUsed);

        Decide("new", SkipOutcome.Handled);
        Decide("new", SkipOutcome.Failed);
        Decide("old", SkipOutcome.Failed);
        Decide("old", SkipOutcome.Handled);
        Assert.Equal([new("new", false), new("old", true)], (await OnlyAsync()).Skip.Decisions);

        Decide("new", SkipOutcome.Ordered);
        Assert.Equal([new("old", true), new("new", true)], (await OnlyAsync()).Skip.Decisions);
    }

    [Fact]
    public async Task A_repeated_skip_succeeds_and_keeps_the_later_events_and_the_decisions()
    {
        _journal.Apply(new SkipViewEvent(View, Offset: 1, CoversLater: true));
        Decide("code", SkipOutcome.Ordered);
        ReportAt(2);

        Assert.IsType<Done>(Skip(1));

        Assert.True(await OnlyAsync() is { Skip: { CoversLater: true, Orders: 2, IsUsed: true } });
    }

    [Fact]
    public async Task A_skip_needs_a_view_and_an_event_that_a_copy_has_yet_to_pass()
    {
        ReportAt(1);

        Assert.IsType<UnknownView>(_journal.Apply(new SkipViewEvent(Name("other"), 2, CoversLater: false)));
        Assert.Equal(new SkipRefused(SkipObstacle.HasPassed), Skip(1));
        Assert.Equal(new SkipRefused(SkipObstacle.NoEvent), Skip(3));
        Assert.Empty(await ListAsync(_journal));
    }

    [Fact]
    public async Task An_erase_removes_the_skips_of_its_id_and_cannot_be_skipped()
    {
        Write("other", 1);
        Skip(1);
        Skip(3);
        Assert.DoesNotContain(_journal.Dump(), pair => pair.StartsWith("V 566A", StringComparison.Ordinal)
            && pair.Contains(Convert.ToHexString(Name("secret")), StringComparison.Ordinal));
        var before = await RevisionAsync();

        _journal.Apply(new EraseId(Name("secret")));

        Assert.Equal("other", (await OnlyAsync()).PersistenceId);
        Assert.True(await RevisionAsync() > before);
        Assert.Equal(new SkipRefused(SkipObstacle.IsErase), Skip(4));
    }

    [Fact]
    public async Task A_deleted_event_can_be_skipped_unless_an_erase_has_yet_to_remove_it()
    {
        _journal.Apply(new DeleteEvents(Name("secret"), To: 2));
        Skip(2);
        Assert.True(await OnlyAsync() is { PersistenceId: "secret", SequenceNr: 2, Offset: 2 });

        _journal.Apply(new EraseId(Name("secret")));

        Assert.Equal(new SkipRefused(SkipObstacle.IsErased), Skip(2));
    }

    [Fact]
    public async Task The_skips_go_with_the_last_hold_of_their_view()
    {
        var narrow = new ViewSelection([], [Name("s")]).Encode();
        _journal.Apply(new RegisterView(View, narrow, Token));
        Skip(1);
        _journal.Now += TimeSpan.FromMinutes(2);

        _journal.Apply(new RemoveView(View, Everything));
        Assert.Single(await ListAsync(_journal));

        _journal.Apply(new RemoveView(View, narrow));
        Assert.Empty(await ListAsync(_journal));
    }

    [Fact]
    public async Task A_recovery_removes_the_skip_of_an_event_that_gets_another_offset()
    {
        Skip(1);
        Skip(2);

        var notice = new LeaderCommand(LeaderCommandKind.SkipRevisions, 1L << 51) { CommittedOffset = 1 };
        _journal.Machine.Apply(new CommittedCommand { LossTime = notice.Number, Body = notice.Encode() });

        Assert.Equal(1, (await OnlyAsync()).Offset);
    }

    [Fact]
    public async Task At_the_limit_a_skip_replaces_one_whose_event_the_latest_code_handles()
    {
        Write("many", SkipTable.SkipsMax);
        for (var offset = 1; offset <= SkipTable.SkipsMax; offset++) Skip(offset);
        Assert.Equal(new SkipRefused(SkipObstacle.TooMany), Skip(SkipTable.SkipsMax + 1));

        Decide("code", SkipOutcome.Handled);
        Skip(SkipTable.SkipsMax + 1);

        var offsets = (await ListAsync(_journal)).Select(one => (int)one.Offset);
        Assert.Equal(Enumerable.Range(2, SkipTable.SkipsMax), offsets);
    }

    [Fact]
    public async Task Skips_are_imported_only_with_their_feature_level()
    {
        Skip(1);
        var pairs = await _journal.Client.QueryAsync(new ExportViews(default), default);
        using var target = new DirectJournal();
        target.Apply(new ImportEvents(After: 0, LastOffset: 2));

        Assert.NotNull(target.Machine.Validate(new ImportViews(pairs, Token).Encode()));
        Assert.IsType<Done>(target.Apply(new ImportViews(pairs, Token) { HasSkips = true }));

        Assert.Equal(1, Assert.Single(await ListAsync(target)).Offset);
    }

    [Fact]
    public async Task Beside_an_older_member_a_skip_is_refused_and_a_page_has_its_former_bytes()
    {
        _journal.LevelOfMembers = RequestFrame.FeatureLevelMin;

        await Assert.ThrowsAsync<CommandNotAppliedException>(
            () => _journal.Client.SkipViewEventAsync(new(View, Offset: 1, CoversLater: false), default));

        Assert.Equal(0, await RevisionAsync());
        Assert.Equal([3, 1, 2, 4], AnswerCodec.Encode(new ViewPage(FileVerdict.MissedErase, 1, 2, 4)));
    }

    [Fact]
    public async Task The_live_page_shows_the_skips_that_the_latest_code_uses()
    {
        Skip(1);
        Skip(2);
        Decide("code", SkipOutcome.Ordered);

        var survey = await new JournalSurveyor(_journal.Client, new ManualClock())
            .ReadAsync(_journal.Now.AddDays(1), default);

        Assert.Equal("1 (offset 1)", Assert.Single(JournalPanels.Of(survey).Views).Skipped);
    }

    public void Dispose()
    {
        Assert.Empty(_journal.BrokenInvariants());
        _journal.Dispose();
    }

    private static async Task<List<ListedSkip>> ListAsync(DirectJournal journal) => await journal.Client
        .ListSkipsAsync((await journal.Client.ListViewsAsync(default)).Marks.SkipRevision, default);

    private async Task<ListedSkip> OnlyAsync() => Assert.Single(await ListAsync(_journal));

    private async Task<long> RevisionAsync() =>
        (await _journal.Client.QueryAsync(new ReadView(View, Everything, new(Token, 0), After: 0), default))
        .SkipRevision;

    private JournalReply Skip(long offset) =>
        _journal.Apply(new SkipViewEvent(View, offset, CoversLater: false));

    private void Decide(string code, SkipOutcome outcome) =>
        _journal.Apply(new DecideSkip(View, Offset: 1, code, outcome));

    private void ReportAt(long offset) => _journal.Apply(
        new ReportCopy(
            View, Name("copy"), new CopyReport("host:/views", Everything) { Offset = offset },
            HasNewFolder: false));

    private void Write(string id, int count, params string[] tags) => _journal.Apply(
        WriteOf(id, 0, [.. Enumerable.Range(1, count).Select(number => ((long)number, 1, tags))]));
}
