using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Catalog;
using RaftAkka.Persistence.Copying;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Persistence.Snapshots;
using RaftAkka.Persistence.State;
using RaftAkka.Persistence.Wire;
using RaftAkka.Protocol;
using static RaftAkka.JournalTesting.DirectJournal;

namespace RaftAkka.Persistence.Tests.Machine;

/// <summary>The conditions of the aggregates' write, and the life of its keys.</summary>
public sealed class DecisionStateTests : IDisposable
{
    private const int ExpiredAtOnce = 2 * JournalLimits.DecisionsMax;

    private const long Minute = TimeSpan.TicksPerMinute;

    private static readonly byte[] Ann = Name("ann");
    private static readonly CommandKey Key = new("k");
    private static readonly StoredReminder Alarm = new("cart/ann", "alarm") { Token = 1, Message = [1, 0] };

    private readonly DirectJournal _journal = new();

    [Theory]
    [InlineData(0, 1), InlineData(1, 0), InlineData(2, 1), InlineData(1, 2)]
    public void A_write_needs_both_the_revision_and_the_highest_number(long revision, long highest)
    {
        var write = Write(Command(Key)) with { Revision = revision, Highest = highest };
        Assert.Equal(new WriterConflict(0), _journal.Apply(write));

        Store(Command(new("first"), storesEvent: 1));

        Assert.Equal(new WriterConflict(1), _journal.Apply(write));
        Assert.Null(Find(Key));
    }

    [Fact]
    public void A_write_continues_after_a_snapshot_that_is_ahead_of_the_events()
    {
        Store(Command(new("first"), storesEvent: 1));
        _journal.Apply(new StoreSnapshot(Ann, SequenceNr: 5, Ticks: 1, Name("state")));

        Assert.Equal(new WriterConflict(5), _journal.Apply(Write(Command(Key, storesEvent: 2))));
    }

    [Fact]
    public void One_used_key_refuses_the_whole_write_also_after_a_restart()
    {
        Store(Command(new("first")), Command(Key));
        _journal.Reopen();
        var before = _journal.Dump();

        var reply = _journal.Apply(Write(Command(new("new"), storesEvent: 1), Command(Key)));

        Assert.IsType<CommandAlreadyStored>(reply);
        Assert.Equal(before, _journal.Dump());
        Assert.Equal(2, Status().Revision);
    }

    [Fact]
    public void An_entity_and_an_aggregate_know_each_others_keys_that_have_stored_events()
    {
        _journal.Apply(WriteOf("ann", 0, (1, 1, [])) with { CommandId = Name("k") });
        Store(Command(new("stored"), storesEvent: 2), Command(new("refused")));
        var ofEntity = WriteOf("ann", 2, (3, 1, []));

        Assert.Equal(new UsedKey(null, null), Find(Key));
        Assert.IsType<CommandAlreadyStored>(_journal.Apply(Write(Command(Key))));
        Assert.IsType<CommandAlreadyStored>(_journal.Apply(ofEntity with { CommandId = Name("stored") }));
        Assert.IsType<Done>(_journal.Apply(ofEntity with { CommandId = Name("refused") }));
    }

    [Fact]
    public void From_level_7_on_only_decisions_write_to_an_id_that_has_some_until_it_is_erased()
    {
        Store(Command(Key, storesEvent: 1));
        Assert.IsType<Done>(_journal.Apply(WriteOf("ann", 1, (2, 1, []))));
        _journal.Apply(new AdoptCatalog());
        _journal.Reopen();
        var before = _journal.Dump();

        var refusal = Assert.IsType<IdOfAggregate>(_journal.Apply(WriteOf("ann", 2, (3, 1, []))));

        Assert.Equal(2, refusal.Highest);
        Assert.Equal(before, _journal.Dump());
        Store(Command(new("next"), storesEvent: 3));
        _journal.Apply(new EraseId(Ann));
        Assert.IsType<Done>(_journal.Apply(WriteOf("ann", 0, (1, 1, []))));
    }

    [Fact]
    public void An_actor_keeps_its_id_until_an_aggregate_takes_it_over()
    {
        _journal.Apply(new AdoptCatalog());
        Assert.IsType<Done>(_journal.Apply(WriteOf("ann", 0, (1, 1, []))));

        Store(Command(new("refused")));

        Assert.IsType<IdOfAggregate>(_journal.Apply(WriteOf("ann", 1, (2, 1, []))));
    }

    [Fact]
    public void The_key_of_an_entity_that_had_the_id_in_between_stays_used()
    {
        Store(Command(new("first"), storesEvent: 1));
        Store(Command(new("second"), storesEvent: 2));
        Assert.Equal(new AggregateHead(Revision: 2, DecidedThrough: 2), Head());
        _journal.Apply(WriteOf("ann", 2, (3, 1, [])) with { CommandId = Name("k") });

        Assert.IsType<CommandAlreadyStored>(_journal.Apply(Write(Command(Key))));
        Store(Command(new("third"), storesEvent: 4));
        _journal.Reopen();

        Assert.IsType<CommandAlreadyStored>(_journal.Apply(Write(Command(Key))));

        AggregateHead Head()
        {
            using var view = _journal.OpenView();
            return AggregateHead.Decode(view.Find(DecisionKeys.Revision(owner: 1)));
        }
    }

    [Fact]
    public void An_entity_from_before_a_restore_learns_what_has_survived_despite_later_decisions()
    {
        Store(Command(new("first"), storesEvent: 1));
        _journal.Machine.Apply(new CommittedCommand { LossTime = 1_800_000_000_000_000 });
        Store(Command(Key, storesEvent: 2));

        var reply = _journal.Apply(WriteOf("ann", 2, (3, 1, [])) with { KnownOffset = 2 });

        Assert.Equal(1, Assert.IsType<HistoryLost>(reply).Survived);
    }

    [Fact]
    public void A_message_is_handled_once_and_not_after_its_own_write_has_canceled_it()
    {
        Store(Command(Key, edit: ReminderAction.ScheduleKnown));
        var handled = new StoredDecision(new HandledMessage(Alarm), default, default, default);
        var cancel = Command(new("cancel"), edit: ReminderAction.Cancel);

        Assert.IsType<MessageNotPending>(_journal.Apply(Write(cancel, handled)));
        Assert.IsType<MessageNotPending>(_journal.Apply(Write(handled, handled)));
        Store(handled);
        Assert.IsType<MessageNotPending>(_journal.Apply(Write(handled)));
    }

    [Fact]
    public void At_the_end_of_the_retention_only_callers_keys_that_have_changed_something_stay()
    {
        CommandKey[] keys = [new("stored"), new("sent"), new("refused"), Generated("g")];
        Store(
            Command(keys[0], storesEvent: 1), Command(keys[1], edit: ReminderAction.ScheduleKnown),
            Command(keys[2]), Command(keys[3], storesEvent: 2));
        Pass(seconds: 59);
        Assert.All(keys, key => Assert.Equal(Name("answer"), Find(key)?.Outcome));

        Pass(seconds: 1);

        Assert.Equal([true, true, false, false], keys.Select(key => Find(key) is not null));
        Assert.All(keys, key => Assert.Null(Find(key)?.Outcome));
        Assert.Equal((0, 2, 0), (Count('A'), Count('B'), Count('J')));
        Assert.IsType<CommandAlreadyStored>(_journal.Apply(Write(Command(keys[3]))));
    }

    [Fact]
    public void Generated_keys_differ_by_their_expiry_and_are_no_entitys_command_ids()
    {
        var (first, second) = (Generated("g"), Generated("g") with { Expiry = Generated("g").Expiry + 1 });
        Store(Command(first, storesEvent: 1));

        Store(Command(second));

        Assert.Equal(2, Count('B'));
        Assert.Equal(0, Count('K'));
    }

    [Theory]
    [InlineData(false), InlineData(true)]
    public void Expired_keys_are_deleted_in_steps_and_do_not_count_meanwhile(bool isGenerated)
    {
        var keys = StoreMany(ExpiredAtOnce + 44, text => isGenerated ? Generated(text) : new(text));

        Pass(seconds: 60);
        Assert.Equal(44, Count('B'));
        Assert.Null(Find(keys[^1]));
        _journal.Reopen();
        Pass(seconds: 0);

        Assert.Equal(0, Count('B'));
    }

    [Fact]
    public void An_outcome_that_waits_for_its_deletion_is_not_returned_and_takes_no_new_use_with_it()
    {
        var keys = StoreMany((2 * ExpiredAtOnce) + 8, text => new(text));
        Store(Command(Key, storesEvent: 1));
        Pass(seconds: 60);
        Assert.Null(Find(Key)!.Outcome);

        Store(Command(keys[^1]));
        Pass(seconds: 1);

        Assert.Equal(Name("answer"), Find(keys[^1])?.Outcome);
    }

    [Fact]
    public void The_time_of_expiry_moves_in_steps_of_a_second_and_goes_on_after_the_clock_falls_back()
    {
        Pass(seconds: 100);
        var start = Status().ExpiredThrough;

        Pass(seconds: 0.5);
        Assert.Equal(start, Status().ExpiredThrough);
        Pass(seconds: -100);
        Pass(seconds: 60);

        Assert.Equal(start + Minute, Status().ExpiredThrough);
    }

    [Fact]
    public void A_lookup_ends_when_its_outcomes_fill_a_page()
    {
        Store(Command(Key) with { Cause = new DecidedCommand(Key, default, new byte[Page.BytesMax / 2]) });

        Assert.Equal(2, Status(Key, Key, Key).Keys.Count);
    }

    [Fact]
    public void An_erase_removes_the_keys_of_its_id_in_steps_and_no_others()
    {
        const int Step = JournalLimits.DeleteKeysMax / 2;
        var ofBob = Write(Command(Key)) with { Id = Name("bob") };
        StoreMany(Step + 1, text => new(text));
        _journal.Apply(ofBob);

        _journal.Apply(new EraseId(Ann));
        Assert.Equal((2, 1), (Count('B'), Count('G')));
        _journal.Apply(new ContinueErasing(Ann));

        Assert.Equal((1, 1, 1, 0), (Count('A'), Count('B'), Count('F'), Count('G')));
    }

    [Fact]
    public void A_write_with_too_many_decisions_is_invalid()
    {
        var all = Enumerable.Range(0, JournalLimits.DecisionsMax + 1).Select(at => Command(new($"{at}")));

        Assert.NotNull(_journal.Machine.Validate(Write(all).Encode()));
    }

    [Theory]
    [InlineData(0), InlineData(JournalLimits.CommandIdBytesMax + 1)]
    public void A_write_with_an_empty_or_long_key_is_invalid(int length)
    {
        var write = Write(Command(new(new string('k', length))));

        Assert.NotNull(_journal.Machine.Validate(write.Encode()));
    }

    [Fact]
    public void An_import_stores_nothing_that_has_expired_because_no_deletion_would_find_it()
    {
        _journal.Apply(new ImportEvents(After: 0, LastOffset: 0));
        using var groups = new Packer();
        new KeyGroup(Ann, Revision: 2, [Expired("stored", true), Expired("refused", false)]).WriteTo(groups);

        Assert.IsType<Done>(_journal.Apply(new ImportKeys(groups.ToArray())));

        Assert.Equal((0, 1), (Count('A'), Count('B')));

        static CopiedKey Expired(string text, bool isPermanent) =>
            new(text, new KeyRecord(Expiry: 0, isPermanent, Name("print")), Name("answer"));
    }

    public void Dispose()
    {
        Assert.Empty(_journal.BrokenInvariants());
        _journal.Dispose();
    }

    private static StoredDecision Command(
        CommandKey key, long? storesEvent = null, ReminderAction? edit = null) => new(
        new DecidedCommand(key, Name("print"), Name("answer")),
        storesEvent is { } number ? WriteOf("ann", 0, (number, 1, [])).Events : default,
        edit is { } action ? ReminderEdit.Encode([new(action, Alarm)]) : [], Trace: default);

    private CommandKey Generated(string text) => new(text, _journal.Now.UtcTicks + Minute);

    private StoreDecisions Write(params IEnumerable<StoredDecision> decisions)
    {
        using var fields = new Packer();
        foreach (var decision in decisions) decision.WriteTo(fields);
        var status = Status();
        return new StoreDecisions(Ann, status.Revision, status.Highest, fields.ToArray())
        {
            KnownOffset = status.Gaps.LastOffset,
            Retention = Minute,
        };
    }

    private void Store(params IEnumerable<StoredDecision> decisions) =>
        Assert.IsType<Done>(_journal.Apply(Write(decisions)));

    private List<CommandKey> StoreMany(int count, Func<string, CommandKey> keyOf)
    {
        var keys = Enumerable.Range(1000, count).Select(number => keyOf($"{number}")).ToList();
        foreach (var some in keys.Chunk(JournalLimits.DecisionsMax)) Store(some.Select(key => Command(key)));
        return keys;
    }

    // Only a write lets the time pass, even a refused one.
    private void Pass(double seconds)
    {
        _journal.Now += TimeSpan.FromSeconds(seconds);
        Assert.IsType<WriterConflict>(_journal.Apply(Write(Command(Key)) with { Revision = int.MaxValue }));
    }

    private DecisionStatus Status(params CommandKey[] keys) =>
        _journal.Client.QueryAsync(new ReadOutcomes(Ann, keys), default).GetAwaiter().GetResult();

    private UsedKey? Find(CommandKey key) => Status(key).Keys[0];

    private int Count(char kind) => _journal.KindsOfKeys().Count(letter => letter == kind);
}
