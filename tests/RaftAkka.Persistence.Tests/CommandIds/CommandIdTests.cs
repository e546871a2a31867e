using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Moving;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Persistence.Tests.Machine;
using RaftAkka.Persistence.Wire;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;
using static RaftAkka.JournalTesting.DirectJournal;

namespace RaftAkka.Persistence.Tests.CommandIds;

/// <summary>The journal stores a write with a command id once. Entities of 0.8.0 send such writes.</summary>
public sealed class CommandIdTests : IDisposable
{
    private static readonly Payloads Payloads = new(TimerlessSystem.Create("serializers"), null);

    private readonly DirectJournal _journal = new();

    [Fact]
    public void A_repetition_is_refused_after_a_restart_too_and_the_writer_goes_on()
    {
        Assert.IsType<Done>(Store("c", known: 0));
        _journal.Reopen();
        var before = _journal.Dump();

        Assert.IsType<CommandAlreadyStored>(Store("c", known: 1, events: 2));

        Assert.Equal(before, _journal.Dump());
        Assert.IsType<Done>(Store("C", known: 1));
        Assert.IsType<Done>(_journal.Apply(EntityWrites.Of(Payloads, "other", known: 0, "c", "event")));
    }

    [Fact]
    public void A_writer_that_is_behind_gets_a_conflict_for_a_repetition()
    {
        Store("c", known: 0);

        Assert.IsType<WriterConflict>(Store("c", known: 0));
    }

    [Fact]
    public async Task A_repetition_changes_no_reminder_and_outranks_their_refusal()
    {
        var first = ReminderStateTests.Due("r", "first", _journal.Now);
        var second = ReminderStateTests.Due("r", "second", _journal.Now);
        var refused = second with { Limit = 0 };

        Assert.IsType<TooManyReminders>(Remind(refused, known: 0));
        Assert.IsType<Done>(Remind(first, known: 0));
        Assert.IsType<CommandAlreadyStored>(Remind(second, known: 1));
        Assert.IsType<CommandAlreadyStored>(Remind(refused, known: 1));
        Assert.Single(await ListAsync(_journal.Client.ListRemindersAsync([], 9, default)));

        JournalReply Remind(ReminderEdit edit, long known)
        {
            var write = EntityWrites.Of(Payloads, "a", known, "c", "event");
            var edits = ReminderEdit.Encode([edit]);
            return _journal.Apply(
                new WriteWithReminders(write.Id, known, write.Events, edits) { CommandId = write.CommandId });
        }
    }

    [Theory]
    [InlineData(0, false), InlineData(64, true), InlineData(65, false)]
    public void An_id_has_1_to_128_bytes(int umlauts, bool isValid)
    {
        var write = WriteOf("a", known: 0, (1, 1, [])) with { CommandId = Name(new string('ü', umlauts)) };

        Assert.Equal(isValid, _journal.Machine.Validate(write.Encode()) is null);
    }

    [Theory]
    [InlineData(false), InlineData(true)]
    public void An_id_ends_with_the_last_event_of_its_write(bool isMovedByRecover)
    {
        Store("c", known: 0, events: 3);
        if (isMovedByRecover) ForceRecovery(committed: 1);

        _journal.Apply(new DeleteEvents(Name("a"), 2));
        Assert.IsType<CommandAlreadyStored>(Store("c", known: 3));

        _journal.Apply(new DeleteEvents(Name("a"), 3));
        Assert.IsType<Done>(Store("c", known: 3));
    }

    [Fact]
    public async Task An_erase_frees_the_ids_at_its_first_step_and_leaves_no_key_despite_a_recovery()
    {
        Store("early", known: 0);
        Store("late", known: 1, events: JournalLimits.DeleteKeysMax / 2);

        _journal.Apply(new EraseId(Name("a")));
        Assert.Contains('K', _journal.KindsOfKeys());
        Assert.IsType<Done>(Store("late", known: 0));

        ForceRecovery(committed: 1);
        Assert.Empty(_journal.BrokenInvariants());
        await _journal.Client.EraseAsync(Name("a"), default);
        Assert.DoesNotContain(_journal.KindsOfKeys(), kind => kind is 'K' or 'L');
    }

    [Fact]
    public async Task One_query_finds_those_of_its_ids_that_the_persistence_id_has()
    {
        var ids = Enumerable.Range(0, JournalLimits.CommandIdsMax).Select(id => $"{id,128}").ToArray();
        Store(ids[7], known: 0);
        _journal.Apply(EntityWrites.Of(Payloads, "other", known: 0, ids[8], "event"));

        var status = await _journal.Client.QueryAsync(new ReadIdStatus(Name("a"), Join(ids)), default);

        Assert.Equal(Join(ids[7]), status.StoredIds.ToArray());

        static byte[] Join(params string[] commandIds)
        {
            using var fields = new Packer();
            foreach (var commandId in commandIds) fields.Text(commandId);
            return fields.ToArray();
        }
    }

    [Fact]
    public void A_copy_keeps_several_pages_of_ids()
    {
        var ids = Enumerable.Range(0, 1500).Select(number => $"{number,128}").ToList();
        foreach (var (known, id) in ids.Index()) Store(id, known);
        using var target = new DirectJournal();

        Copy(new RaftRecords(_journal.Client).Export(), target);

        Assert.Equal(ids, EventsOf(target).Select(stored => stored.CommandId));
        Assert.Empty(target.BrokenInvariants());
    }

    [Theory]
    [InlineData("twice"), InlineData("")]
    public void An_import_refuses_an_id_that_no_journal_can_have(string commandId)
    {
        Store("c", known: 0, events: 2);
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

    private JournalReply Store(string commandId, long known, int events = 1) => _journal.Apply(
        EntityWrites.Of(Payloads, "a", known, commandId, [.. Enumerable.Repeat("event", events)]));

    // The events after the committed offset get new offsets.
    private void ForceRecovery(long committed)
    {
        const long Now = 1L << 51;
        var notice = new LeaderCommand(LeaderCommandKind.SkipRevisions, Now) { CommittedOffset = committed };
        _journal.Machine.Apply(new CommittedCommand { LossTime = Now, Body = notice.Encode() });
    }
}
