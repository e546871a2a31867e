using System.Text;
using RaftAkka.Client;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Copying;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Views;
using RaftAkka.Persistence.Wire;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Engines;
using static RaftAkka.JournalTesting.DirectJournal;

namespace RaftAkka.Persistence.Tests.Machine;

/// <summary>What the servers do for views.</summary>
public sealed class ViewStateTests : IDisposable
{
    private const long Token = 7;

    private static readonly byte[] View = Name("v");
    private static readonly byte[] Everything = Selection();
    private static readonly ViewPosition Start = new(Token, BegunAt: 0);

    private readonly DirectJournal _journal = new();

    [Fact]
    public async Task A_view_still_reads_deleted_events_and_no_other_reader_does()
    {
        Register(Everything);
        Write("a", 3, "t");
        Write("b", 1, "t");

        _journal.Apply(new DeleteEvents(Name("a"), To: 2));

        Assert.Equal(["a1", "a2", "a3", "b1"], await ItemsAsync(Everything));
        Assert.Equal(1, await CountAsync(Source.Id, "a"));
        Assert.Equal(2, await CountAsync(Source.Tag, "t"));
        Assert.Equal(2, await CountAsync(Source.All, ""));

        async Task<int> CountAsync(Source source, string name) =>
            (await _journal.Client.ReadAsync(source, Name(name), 0, 9, default)).ReadItems().Count();
    }

    [Theory]
    [InlineData("order-1", "t", true), InlineData("order-1", "other", false)]
    [InlineData("cart-1", "t", false)]
    public async Task Only_events_with_the_prefix_and_the_tag_are_kept(string id, string tag, bool isKept)
    {
        var selection = Selection("t", "order-");
        Register(selection);
        _journal.Apply(new EndSearch(View, selection, Token));
        Write(id, 1, tag);

        _journal.Apply(new DeleteEvents(Name(id), To: 1));

        Assert.Equal(isKept ? 1 : 0, KeptCount());
        Assert.Equal(isKept ? [$"{id}1"] : [], await ItemsAsync(selection));
    }

    [Theory]
    [InlineData("/sharding/ordersShard/3", 0), InlineData("/system/sharding/orders/3/42", 1)]
    [InlineData("/system/sharding/ordersCoordinator/singleton/coordinator", 0)]
    public async Task Sharding_deletes_its_own_events_as_before(string id, int kept)
    {
        Register(Everything);
        Write(id, 1);
        Assert.Equal(kept, (await ItemsAsync(Everything)).Count);

        _journal.Apply(new DeleteEvents(Name(id), To: 1));

        Assert.Equal(kept, KeptCount());
        Assert.Null(await FindDeletedAsync(Everything));
    }

    [Fact]
    public async Task The_search_finds_only_events_that_are_deleted_and_not_kept()
    {
        Write("cart-1", 2);
        _journal.Apply(new DeleteEvents(Name("cart-1"), To: 1));
        Register(Everything);
        Write("order-1", 2);
        _journal.Apply(new DeleteEvents(Name("order-1"), To: 2));
        _journal.Apply(new DeleteEvents(Name("cart-1"), To: 2));

        Assert.Equal("cart-1", await FindDeletedAsync(Everything));
        Assert.Null(await FindDeletedAsync(Selection("", "order-")));
    }

    [Theory]
    [InlineData("", "", null), InlineData("", "t", null), InlineData("t", "t", null)]
    [InlineData("t", "", "order-1")]
    public async Task A_rejected_write_is_no_gap_where_a_whole_hold_has_kept_the_events(
        string formerTag, string tag, string? gap)
    {
        Register(Selection(formerTag, "order-"));
        _journal.Apply(new EndSearch(View, Selection(formerTag, "order-"), Token));
        _journal.Apply(WriteOf("order-1", 0, [(1, 1, ["t"]), (3, 1, ["other"])]));
        _journal.Apply(new DeleteEvents(Name("order-1"), To: 3));

        Assert.Equal(gap, await FindDeletedAsync(Selection(tag, "order-", "refund-")));
    }

    [Fact]
    public void A_new_hold_is_whole_if_a_whole_one_covers_it()
    {
        var wide = Selection("", "order-");
        Register(wide);
        Assert.False(Register(Selection("t", "order-eu-")).IsWhole);

        _journal.Apply(new EndSearch(View, wide, Token));

        Assert.True(Register(Selection("t", "order-us-")).IsWhole);
        Assert.False(Register(Selection("", "order-", "cart-")).IsWhole);
        Assert.False(Register(Everything).IsWhole);
    }

    [Fact]
    public async Task A_delete_waits_for_a_view_that_starts_in_its_process()
    {
        var tried = new TaskCompletionSource();
        _journal.Client.Deletes.Add(tried.Task, Timeout.InfiniteTimeSpan, () => "");
        Write("a", 1);

        var delete = _journal.Client.ExecuteAsync(new DeleteEvents(Name("a"), To: 1), default);
        Register(Everything);
        tried.SetResult();
        await delete;

        Assert.Equal(1, KeptCount());
    }

    [Fact]
    public async Task A_delete_that_waits_too_long_for_a_view_fails_with_the_cause()
    {
        _journal.Client.Deletes.Add(new TaskCompletionSource().Task, TimeSpan.Zero, () => "It is stuck.");

        var refusal = await Assert.ThrowsAsync<CommandNotAppliedException>(
            () => _journal.Client.ExecuteAsync(new DeleteEvents(Name("a"), To: 1), default));

        Assert.Contains("It is stuck.", refusal.Message, StringComparison.Ordinal);
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task A_delete_of_other_tags_during_the_search_is_no_gap_and_is_freed_after_it(bool hasGaps)
    {
        var selection = Selection("t");
        Register(selection);
        Write("a", 2, "other");
        _journal.Apply(new DeleteEvents(Name("a"), To: 1));
        Assert.Null(await FindDeletedAsync(selection));
        Assert.Empty(await ItemsAsync(selection));

        _journal.Apply(new EndSearch(View, selection, Token, hasGaps));
        _journal.Apply(new DeleteEvents(Name("a"), To: 2));
        Assert.Equal(1, KeptCount());
        await _journal.Client.ReleaseEventsAsync(default);
        Assert.Equal(0, KeptCount());

        _journal.Apply(new EndSearch(View, selection, Token, HasGaps: true));
        Assert.Equal(!hasGaps, Register(selection).IsWhole);
    }

    [Fact]
    public void A_delete_that_keeps_only_a_tag_may_use_the_spare_room()
    {
        Register(Selection("t"));
        _journal.Apply(new EndSearch(View, Selection("t"), Token));
        Register(Selection("", "order-"));

        Assert.True(GrowthOf("cart-1").MayUseSpare);
        Assert.False(GrowthOf("order-1").MayUseSpare);
    }

    [Fact]
    public void Large_events_are_kept_in_steps()
    {
        Register(Everything);
        for (var known = 0; known < 8; known++)
            _journal.Apply(WriteOf("a", known, (known + 1, 1024 * 1024, [])));

        Assert.IsType<DeleteContinues>(_journal.Apply(new DeleteEvents(Name("a"), To: 8)));
        Assert.Equal(6, KeptCount());
    }

    [Fact]
    public async Task An_erase_removes_kept_events_across_a_restart_and_spares_those_of_a_successor()
    {
        Register(Everything);
        Write("a", 3500);
        while (_journal.Apply(new DeleteEvents(Name("a"), To: 3500)) is DeleteContinues) continue;
        _journal.Apply(new EraseId(Name("a")));
        _journal.Apply(new ContinueErasing(default));
        Write("a", 1);
        _journal.Apply(new DeleteEvents(Name("a"), To: 1));
        Assert.Equal(501, KeptCount());
        await Assert.ThrowsAsync<InvalidDataException>(
            () => _journal.Client.QueryAsync(new ExportViews(default), default));

        _journal.Reopen();
        await _journal.Client.FinishErasesAsync([], default);

        Assert.Equal(["a0", "a1"], await ItemsAsync(Everything));
    }

    [Fact]
    public async Task A_purge_keeps_the_erased_id_for_a_silent_copy_until_that_is_forgotten()
    {
        Register(Everything);
        Write("secret", 1);
        Report("down", Everything);
        await _journal.Client.EraseAsync(Name("secret"), default);

        var problems = await _journal.Client.PurgeViewsAsync(TimeSpan.Zero, default);

        Assert.Contains(
            "'raftakka-journal views forget v down'", Assert.Single(problems), StringComparison.Ordinal);
        Assert.Equal(FileVerdict.Valid, (await ReadAsync(Everything, Start, after: 1)).Verdict);

        _journal.Apply(new ForgetCopy(View, Name("down")));
        Assert.Empty(await _journal.Client.PurgeViewsAsync(TimeSpan.Zero, default));
        Assert.DoesNotContain(
            _journal.Dump(),
            pair => pair.Contains(Convert.ToHexString(Name("secret")), StringComparison.Ordinal));
        Assert.Equal(FileVerdict.MissedErase, (await ReadAsync(Everything, Start, after: 1)).Verdict);
        Assert.Equal(FileVerdict.Valid, (await ReadAsync(Everything, Start with { BegunAt = 2 })).Verdict);
    }

    [Fact]
    public async Task A_removal_ends_one_hold_in_steps_unless_a_running_copy_uses_it()
    {
        var (old, current) = (Selection("", "a"), Selection("", "b"));
        Register(old);
        Register(current);
        Write("a", 9000);
        Write("b", 1);
        while (_journal.Apply(new DeleteEvents(Name("a"), To: 9000)) is DeleteContinues) continue;
        _journal.Apply(new DeleteEvents(Name("b"), To: 1));
        Report("copy", current);
        Assert.Null(await FindDeletedAsync(old));

        Assert.IsType<ViewInUse>(_journal.Apply(new RemoveView(View, current)));
        await RemoveAsync(old);
        Assert.Equal(1, KeptCount());
        Assert.Equal("a", await FindDeletedAsync(old));

        _journal.Now += CopyReport.SilenceMax + TimeSpan.FromSeconds(1);
        await RemoveAsync(current);
        Assert.DoesNotContain('V', _journal.KindsOfKeys());
    }

    [Fact]
    public async Task A_delete_that_keeps_events_needs_room_on_the_disk()
    {
        Register(Selection("", "order-"));

        Assert.NotEqual(GrowthOf("cart-1"), GrowthOf("order-1"));
        Assert.Equal(new Growth(0), GrowthOf("cart-1"));
        _journal.NextFailure = new CommandNotAppliedException("No room.") { Kind = FailureKind.DiskReserved };
        var refusal = await Assert.ThrowsAsync<CommandNotAppliedException>(
            () => _journal.Client.ExecuteAsync(new DeleteEvents(Name("order-1"), To: 1), default));
        Assert.Contains("a view reads", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Kept_events_outlast_a_loss()
    {
        Register(Everything);
        Write("a", 2);
        _journal.Apply(new DeleteEvents(Name("a"), To: 1));

        _journal.Machine.Apply(new CommittedCommand { LossTime = 1L << 51 });
        Write("b", 1);

        var page = await ReadAsync(Everything, new ViewPosition(Register(Everything).Token, BegunAt: 0));
        Assert.Equal([1, 2, (1L << 51) + 1], Page.ReadItems(page.Items).Select(item => item.Position));
    }

    [Fact]
    public async Task A_copy_with_a_new_folder_replaces_the_one_at_its_place()
    {
        Register(Everything);
        Report("first", Everything);
        Report("twin", Everything);
        Assert.Equal(2, (await _journal.Client.ListViewsAsync(default)).Copies.Count);

        Report("second", Everything, hasNewFolder: true);

        Assert.Equal("second", Assert.Single((await _journal.Client.ListViewsAsync(default)).Copies).Id);
    }

    [Fact]
    public async Task A_file_is_invalid_beyond_the_end_at_another_event_and_after_a_loss()
    {
        Register(Everything);
        var rollBack = _journal.Backup();
        Write("a", 1);
        var (offset, record) = Page.ReadItems((await ReadAsync(Everything, Start)).Items).Single();
        var file = Start.After(offset, record.Span);
        Assert.Equal(FileVerdict.Valid, (await ReadAsync(Everything, file, offset)).Verdict);

        rollBack();
        Assert.Equal(FileVerdict.OtherEvents, (await ReadAsync(Everything, file, offset)).Verdict);

        Write("b", 2);
        Assert.Equal(FileVerdict.OtherEvents, (await ReadAsync(Everything, file, offset)).Verdict);

        _journal.Machine.Apply(new CommittedCommand { LossTime = 1L << 51 });
        Assert.Equal(FileVerdict.OtherToken, (await ReadAsync(Everything, Start)).Verdict);
    }

    [Fact]
    public async Task An_older_member_keeps_a_view_from_registering_and_a_purge_from_asking()
    {
        _journal.LevelOfMembers = 1;

        await Assert.ThrowsAsync<CommandNotAppliedException>(
            () => _journal.Client.ExecuteAsync(new RegisterView(View, Everything, Token), default));
        Assert.Empty(await _journal.Client.PurgeViewsAsync(TimeSpan.Zero, default));
    }

    [Fact]
    public void An_unfinished_import_refuses_a_view()
    {
        _journal.Apply(new ImportEvents(After: 0, LastOffset: 0));

        Assert.IsType<ImportUnfinished>(_journal.Apply(new RegisterView(View, Everything, Token)));
    }

    public void Dispose()
    {
        Assert.Empty(_journal.BrokenInvariants());
        _journal.Dispose();
    }

    private static byte[] Selection(string tag = "", params string[] prefixes) =>
        new ViewSelection(Name(tag), [.. prefixes.Select(Name)]).Encode();

    private ViewHold Register(byte[] selection) =>
        Assert.IsType<ViewRegistered>(_journal.Apply(new RegisterView(View, selection, Token))).Hold;

    private void Write(string id, int count, params string[] tags) =>
        _journal.Apply(
            WriteOf(id, 0, [.. Enumerable.Range(1, count).Select(number => ((long)number, 1, tags))]));

    private void Report(string copy, byte[] selection, bool hasNewFolder = false) =>
        _journal.Apply(
            new ReportCopy(View, Name(copy), new CopyReport("host:/views", selection), hasNewFolder));

    private async Task RemoveAsync(byte[] selection)
    {
        _journal.Apply(new RemoveView(View, selection));
        await _journal.Client.ReleaseEventsAsync(default);
    }

    private Growth GrowthOf(string id) =>
        ((IGrowingMachine)_journal.Machine).GrowthOf(new DeleteEvents(Name(id), To: 1).Encode());

    private int KeptCount() =>
        _journal.Dump().Count(pair => pair.StartsWith("V 566B", StringComparison.Ordinal));

    private Task<ViewPage> ReadAsync(byte[] selection, ViewPosition file, long after = 0) =>
        _journal.Client.QueryAsync(new ReadView(View, selection, file, after), default);

    // Each is its id and its sequence number, which is 0 for the notice of an erase.
    private async Task<List<string>> ItemsAsync(byte[] selection) =>
    [
        .. Page.ReadItems((await ReadAsync(selection, Start)).Items).Select(item =>
        {
            var number = EventFields.OfRecord(item.Bytes.Span, out var id).SequenceNr;
            return $"{Encoding.UTF8.GetString(id)}{number}";
        }),
    ];

    private async Task<string?> FindDeletedAsync(byte[] selection)
    {
        var search = new DeletedSearch(SearchOutcome.Continues);
        while (search.Outcome == SearchOutcome.Continues)
            search = await _journal.Client.QueryAsync(new FindDeleted(selection, search.Place), default);
        return search.Outcome == SearchOutcome.Found ? Encoding.UTF8.GetString(search.Place.Id.Span) : null;
    }
}
