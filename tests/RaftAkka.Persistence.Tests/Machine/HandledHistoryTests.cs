using RaftAkka.Client;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Catalog;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Moving;
using RaftAkka.Persistence.Projections;
using RaftAkka.Persistence.Queries;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Persistence.Wire;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;
using RaftAkka.Testing.Disks;
using static RaftAkka.JournalTesting.DirectJournal;

namespace RaftAkka.Persistence.Tests.Machine;

/// <summary>
/// What a reset leaves out. The offsets 1 and 3 are of the id "a" in slice 300, and 2 and 4 of "e" in slice
/// 736. Each event adds to a total, and emits to an id of its own.
/// </summary>
public sealed class HandledHistoryTests : IDisposable
{
    private static readonly byte[] P = Name("p");

    private readonly DirectJournal _empty = new();
    private readonly DirectJournal _original = new();
    private DirectJournal _journal;

    public HandledHistoryTests()
    {
        _journal = _original;
        foreach (var (id, number) in new[] { ("a", 1), ("e", 1), ("a", 2), ("e", 2) })
            _journal.Apply(new WriteEvents(Name(id), number - 1, EventOf(number)));
        Register(workers: 1);
    }

    private ProjectionClient Client => new(() => _journal.Client);

    [Fact]
    public async Task A_reset_during_a_replay_and_a_restart_forget_nothing()
    {
        _journal.Apply(new AdoptCatalog());
        Handle(worker: 0, 1, 2, 3);
        await Client.ResetAsync("p");
        Handle(worker: 0, 1);

        await Client.ResetAsync("p");
        _journal.Reopen();
        Handle(worker: 0, 1, 2, 3, 4);

        Assert.Equal(("1 1 1 1", 4), (await CopiesAsync(), await Client.GetTotalAsync("p", "count")));
        Assert.Empty(_journal.BrokenInvariants());
    }

    [Fact]
    public async Task A_plain_reset_ends_the_repetition_that_an_earlier_one_has_asked_for()
    {
        _journal.Apply(new AdoptCatalog());
        Handle(worker: 0, 1, 2, 3, 4);
        await Client.ResetAsync("p", repeatEffects: true);
        Handle(worker: 0, 1);

        await Client.ResetAsync("p");
        Handle(worker: 0, 1, 2, 3, 4);

        Assert.Equal("2 1 1 1", await CopiesAsync());
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task Each_slice_of_an_old_worker_keeps_its_offset_and_its_skips(bool isAfterAdoption)
    {
        if (isAfterAdoption) _journal.Apply(new AdoptCatalog());
        Register(workers: 2);
        StoreUnlisted(worker: 0, offset: 1, Emit(1));
        StoreUnlisted(worker: 1, offset: 2, new RecordSkip(Name("e"), 1, new SkipDetails(2, 0, "").Encode()));
        StoreUnlisted(worker: 1, offset: 4, Emit(4));
        Assert.Equal(isAfterAdoption, _journal.Dump().Exists(pair => pair[..6] == "P 5065"));

        await Client.ResetAsync("p");
        Register(workers: 1);
        Handle(worker: 0, 1, 2, 3, 4);
        await Client.ResetAsync("p");
        Handle(worker: 0, 1, 2, 3, 4);

        Assert.Equal("1 1 1 1", await CopiesAsync());
    }

    [Fact]
    public async Task An_old_worker_cannot_replay_effects_unless_the_reset_has_asked_for_them()
    {
        StoreUnlisted(worker: 0, offset: 1, Emit(1));

        await Client.ResetAsync("p");
        Assert.IsType<ListMissing>(StoreUnlisted(worker: 0, offset: 1, Emit(1)));
        Assert.IsType<StoredUnlisted>(StoreUnlisted(worker: 0, offset: 1, new AddToTotal(P, 1)));

        await Client.ResetAsync("p", repeatEffects: true);
        Assert.IsType<StoredUnlisted>(StoreUnlisted(worker: 0, offset: 1, Emit(1)));
        Assert.Equal("2 0 0 0", await CopiesAsync());
    }

    [Fact]
    public async Task While_the_level_is_held_only_a_reset_that_says_so_repeats()
    {
        _journal.LevelOfMembers = 6;
        StoreUnlisted(worker: 0, offset: 4, Emit(1));

        var refused = await Assert.ThrowsAsync<CommandNotAppliedException>(() => Client.ResetAsync("p"));
        Assert.Matches("was not reset.*--repeat-effects", refused.Message);
        Assert.Equal(4, (await Client.GetStatusAsync("p")).Offset);

        await Client.ResetAsync("p", long.MaxValue);
        await Client.ResetAsync("p", repeatEffects: true);
        Assert.Equal(0, (await Client.GetStatusAsync("p")).Offset);
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task An_event_that_a_recovery_moves_stays_handled(bool isListed)
    {
        const long Resumed = 1L << 51;
        _journal.Apply(new AdoptCatalog());
        if (isListed) Handle(worker: 0, 1, 2, 3);
        else StoreUnlisted(worker: 0, offset: 3, Emit(1), Emit(2), Emit(3));

        var loss = new LeaderCommand(LeaderCommandKind.SkipRevisions, Resumed) { CommittedOffset = 1 };
        _journal.Machine.Apply(new CommittedCommand { LossTime = Resumed, Body = loss.Encode() });
        await Client.ResetAsync("p");
        Handle(worker: 0, [1, 2, 3, 4], offsetOf: old => old == 1 ? 1 : Resumed + old - 1);

        Assert.Equal("1 1 1 1", await CopiesAsync());
    }

    [Fact]
    public async Task A_copy_knows_what_the_original_has_handled()
    {
        using var folder = new TempFolder();
        _journal.Apply(new AdoptCatalog());
        Handle(worker: 0, 1, 3);
        await Client.ResetAsync("p");
        using (var file = new ExportFile(folder["export"]))
            new JournalCopy(new RaftRecords(_journal.Client).Export(), file, default).Run();

        _journal = _empty;
        new JournalCopy(ExportFile.Read(folder["export"]), new RaftRecords(_journal.Client), default).Run();
        Handle(worker: 0, 1, 2, 3, 4);

        Assert.Contains("\"version\":5", File.ReadLines(folder["export"]).First());
        Assert.Equal("1 1 1 1", await CopiesAsync());
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task A_handled_event_still_cancels_the_reminder_of_an_earlier_skipped_one(bool isOneBatch)
    {
        var dunning = ReminderStateTests.Due("invoices/1", "dun", _journal.Now);
        var cancel = dunning with { Action = ReminderAction.Cancel };
        _journal.Apply(new AdoptCatalog());
        Edit((3, cancel));

        await Client.ResetAsync("p");
        if (isOneBatch) Edit((1, dunning), (3, cancel));
        else Array.ForEach([(1L, dunning), (3L, cancel)], one => Edit(one));
        Assert.Empty(await PendingAsync());

        // The next replay has no new event, so it leaves a later reminder with that name alone.
        _journal.Apply(ReminderStateTests.Change(dunning));
        await Client.ResetAsync("p");
        Edit((1, dunning), (3, cancel));
        Assert.Single(await PendingAsync());
        Assert.Empty(_journal.BrokenInvariants());

        Task<List<StoredReminder>> PendingAsync() =>
            ListAsync(_journal.Client.ListRemindersAsync([], long.MaxValue, default));
    }

    [Fact]
    public async Task A_removed_projection_leaves_no_history()
    {
        _journal.Apply(new AdoptCatalog());
        Handle(worker: 0, 1);

        await Client.RemoveAsync("p");

        Assert.DoesNotContain('P', _journal.KindsOfKeys());
    }

    [Fact]
    public void A_list_that_does_not_fit_its_store_is_refused_before_the_log()
    {
        HandledOffset[][] invalid = [[new(5)], [new(2), new(1)], [new(1, Effects: 2)], [new(1, 1, 1024)]];

        Assert.All(invalid, list => Assert.NotNull(
            _journal.Machine.Validate(new StoreOffset(P, 0, 1, 4, [Emit(1)]) { Handled = list }.Encode())));
    }

    public void Dispose()
    {
        _original.Dispose();
        _empty.Dispose();
    }

    private static EmitEvent Emit(long offset) => new(Name($"copy-{offset}"), EventOf(1));

    // An export reads the content: the format 1, the time, two names, the serializer and its manifest.
    private static byte[] EventOf(long number)
    {
        using var fields = new Packer();
        EventFields.Write(fields, number, tags: [1, (byte)'t'], content: [1, 1, 0, 0, 1, 0]);
        return fields.ToArray();
    }

    private void Register(int workers) => _journal.Apply(new RegisterProjection(P, Name("t"), workers));

    private void Handle(int worker, params long[] offsets) => Handle(worker, offsets, same => same);

    private void Handle(int worker, long[] events, Func<long, long> offsetOf)
    {
        _journal.Apply(new ClaimSlices(P, worker, Token: 1, Name("t")));
        ProjectionEffect[] effects = [.. events.Select(Emit), new AddToTotal(Name("count"), events.Length)];
        Assert.IsType<Done>(_journal.Apply(new StoreOffset(P, worker, 1, offsetOf(events[^1]), effects)
        {
            Handled = [.. events.Select(at => new HandledOffset(offsetOf(at), 1, at % 2 == 1 ? 300 : 736))],
        }));
    }

    private void Edit(params (long Offset, ReminderEdit Edit)[] events)
    {
        _journal.Apply(new ClaimSlices(P, 0, Token: 1, Name("t")));
        var effects = Array.ConvertAll(events, one =>
            new EditReminders(Name("a"), ReminderEdit.Encode([one.Edit])) { Offset = one.Offset });
        Assert.IsType<Done>(_journal.Apply(new StoreOffset(P, 0, 1, events[^1].Offset, effects)
        {
            Handled = [.. events.Select(one => new HandledOffset(one.Offset, 1, 300))],
        }));
    }

    private JournalReply StoreUnlisted(int worker, long offset, params ProjectionEffect[] effects)
    {
        _journal.Apply(new ClaimSlices(P, worker, Token: 1, Name("t")));
        return _journal.Apply(new StoreOffset(P, worker, Token: 1, offset, effects));
    }

    private async Task<string> CopiesAsync()
    {
        var counts = new List<long>();
        foreach (var id in Enumerable.Range(1, 4).Select(offset => Name($"copy-{offset}")))
            counts.Add((await _journal.Client.ReadAsync(Source.Id, id, 0, 0, default)).Head);
        return string.Join(' ', counts);
    }
}
