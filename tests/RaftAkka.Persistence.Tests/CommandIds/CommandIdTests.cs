using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Moving;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Persistence.Tests.Machine;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;
using static RaftAkka.JournalTesting.DirectJournal;

namespace RaftAkka.Persistence.Tests.CommandIds;

/// <summary>The journal stores the events of a command with an id once.</summary>
public sealed class CommandIdTests : IDisposable
{
    private readonly DirectJournal _journal = new();

    [Fact]
    public async Task A_repetition_is_rejected_after_a_restart_too_and_the_actor_writes_on()
    {
        Assert.Null(await (await RecoverAsync()).RunAsync("c"));
        _journal.Reopen();
        var successor = await RecoverAsync();
        var before = _journal.Dump();

        Assert.IsType<CommandAlreadyStoredException>(await successor.RunAsync("c", events: 2));

        Assert.Equal(before, _journal.Dump());
        Assert.Null(await successor.RunAsync("C"));
        Assert.Null(await (await RecoverAsync("other")).RunAsync("c"));
    }

    [Fact]
    public async Task The_neighbours_of_a_repetition_in_one_call_are_stored()
    {
        var writer = await RecoverAsync();

        var rejections = await writer.WriteAsync(
            [["1"], [new EventWithCommandId("2", "c")], ["3"], [new EventWithCommandId("4", "c")], ["5"]]);

        Assert.IsType<CommandAlreadyStoredException>(rejections[3]);
        Assert.Equal([(1, null), (2, "c"), (3, null), (5, null)], EventsOf(_journal));
    }

    [Fact]
    public async Task A_writer_that_is_behind_gets_a_conflict_for_a_repetition()
    {
        var (behind, ahead) = (await RecoverAsync(), await RecoverAsync());
        await ahead.RunAsync("c");

        await Assert.ThrowsAsync<WriterConflictException>(() => behind.RunAsync("c"));
    }

    [Fact]
    public async Task A_repetition_changes_no_reminder_and_outranks_their_refusal()
    {
        var writer = await RecoverAsync();
        var first = ReminderStateTests.Due("r", "first", _journal.Now);
        var second = ReminderStateTests.Due("r", "second", _journal.Now);
        var refused = second with { Limit = 0 };

        Assert.IsType<IOException>(await RemindAsync(refused));
        Assert.Null(await RemindAsync(first));
        Assert.IsType<CommandAlreadyStoredException>(await RemindAsync(second));
        Assert.IsType<CommandAlreadyStoredException>(await RemindAsync(refused));
        Assert.Single(await ListAsync(_journal.Client.ListRemindersAsync([], 9, default)));

        Task<Exception?> RemindAsync(ReminderEdit edit) => writer.PersistAsync(new EventWithCommandId(
            new EventWithReminders("event", () => ReminderEdit.Encode([edit]), _ => new IOException()), "c"));
    }

    [Theory]
    [InlineData(0, false), InlineData(64, true), InlineData(65, false)]
    public async Task An_id_has_1_to_128_bytes(int umlauts, bool isValid)
    {
        var rejection = await (await RecoverAsync()).RunAsync(new string('ü', umlauts));

        Assert.Equal(isValid ? null : typeof(ArgumentException), rejection?.GetType());
    }

    [Theory]
    [InlineData(false), InlineData(true)]
    public async Task An_id_ends_with_the_last_event_of_its_write(bool isMovedByRecover)
    {
        await (await RecoverAsync()).RunAsync("c", events: 3);
        if (isMovedByRecover) ForceRecovery(committed: 1);
        var writer = await RecoverAsync();

        await writer.DeleteAsync(2);
        Assert.IsType<CommandAlreadyStoredException>(await writer.RunAsync("c"));

        await writer.DeleteAsync(3);
        Assert.Null(await writer.RunAsync("c"));
    }

    [Fact]
    public async Task An_erase_frees_the_ids_at_its_first_step_and_leaves_no_key_despite_a_recovery()
    {
        var writer = await RecoverAsync();
        await writer.RunAsync("early");
        await writer.RunAsync("late", events: JournalLimits.DeleteKeysMax / 2);

        _journal.Apply(new EraseId(Name("a")));
        Assert.Contains('K', _journal.KindsOfKeys());
        Assert.Null(await (await RecoverAsync()).RunAsync("late"));

        ForceRecovery(committed: 1);
        Assert.Empty(_journal.BrokenInvariants());
        await _journal.Client.EraseAsync(Name("a"), default);
        Assert.DoesNotContain(_journal.KindsOfKeys(), kind => kind is 'K' or 'L');
    }

    [Fact]
    public async Task A_copy_keeps_several_pages_of_ids()
    {
        var ids = Enumerable.Range(0, 1500).Select(number => $"{number,128}").ToList();
        await (await RecoverAsync()).WriteAsync(
            [.. ids.Select(id => new object[] { new EventWithCommandId("event", id) })]);
        using var target = new DirectJournal();

        Copy(new RaftRecords(_journal.Client).Export(), target);

        Assert.Equal(ids, EventsOf(target).Select(stored => stored.CommandId));
        Assert.Empty(target.BrokenInvariants());
    }

    [Theory]
    [InlineData("twice"), InlineData("")]
    public async Task An_import_refuses_an_id_that_no_journal_can_have(string commandId)
    {
        await (await RecoverAsync()).RunAsync("c", events: 2);
        var edited = new RaftRecords(_journal.Client).Export()
            .Select(record => record is RawEvent stored ? stored with { CommandId = commandId } : record);
        using var target = new DirectJournal();

        var refusal = Assert.Throws<InvalidOperationException>(() => Copy(edited, target));

        Assert.Contains("command id", refusal.Message, StringComparison.Ordinal);
    }

    public void Dispose()
    {
        Assert.Empty(_journal.BrokenInvariants());
        _journal.Dispose();
    }

    private static void Copy(IEnumerable<RawRecord> records, DirectJournal target) =>
        JournalImport.Copy(records, new RaftRecords(target.Client), default);

    private static IEnumerable<(long SequenceNr, string? CommandId)> EventsOf(DirectJournal journal) =>
        new RaftRecords(journal.Client).Export().OfType<RawEvent>()
            .Select(stored => (stored.SequenceNr, stored.CommandId));

    private Task<Writer> RecoverAsync(string id = "a") => Writer.RecoverAsync(_journal.Client, id);

    // The events after the committed offset get new offsets.
    private void ForceRecovery(long committed)
    {
        const long Now = 1L << 51;
        var notice = new LeaderCommand(LeaderCommandKind.SkipRevisions, Now) { CommittedOffset = committed };
        _journal.Machine.Apply(new CommittedCommand { LossTime = Now, Body = notice.Encode() });
    }
}
