using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Catalog;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Purging;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Protocol;
using static RaftAkka.JournalTesting.DirectJournal;

namespace RaftAkka.Persistence.Tests.Machine;

/// <summary>The journal knows since when erased data waits, and its leader when to purge that.</summary>
public sealed class UnpurgedTests : IDisposable
{
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);

    private readonly DirectJournal _journal = new();
    private readonly StillClock _clock = new();

    private Unpurged? Waiting => _journal.Machine.Unpurged;

    [Fact]
    public void A_purge_covers_only_the_erases_before_its_start()
    {
        _journal.Apply(new AdoptCatalog());
        Assert.Null(Waiting);
        var first = Erase("a");
        Erase("b");
        _journal.Reopen();
        Assert.Equal(new Unpurged(Revision: 2, first), Waiting);

        var began = (_journal.Now += Day).UtcTicks;
        Erase("c");
        _journal.Apply(new EndPurge(Revision: 2, began));
        Assert.Equal(new Unpurged(Revision: 3, began), Waiting);

        _journal.Apply(new EndPurge(Revision: 3, began));
        _journal.Apply(new EndPurge(Revision: 2, began));
        Assert.Null(Waiting);
    }

    [Fact]
    public void After_a_restore_erased_data_waits_from_the_time_of_the_restore()
    {
        var restored = new DateTimeOffset(2027, 1, 1, 0, 0, 0, TimeSpan.Zero);
        _journal.Apply(new AdoptCatalog());
        _journal.Apply(new EndPurge(Revision: 1, Began: Erase("a")));
        Assert.Null(Waiting);

        _journal.Machine.Apply(new CommittedCommand { LossTime = restored.ToUnixTimeMilliseconds() * 1000 });

        Assert.Equal(restored.UtcTicks, Waiting?.Since);
    }

    [Fact]
    public void An_erase_that_only_removes_a_reminder_makes_a_purge_due()
    {
        var erase = new EraseWithRecipients(Name("user-ann"), ["users/ann"]);
        _journal.Apply(new AdoptCatalog());
        _journal.Apply(erase);
        Assert.Null(Waiting);

        _journal.Apply(ReminderStateTests.Change(ReminderStateTests.Due("users/ann", "k", _journal.Now)));
        _journal.Apply(erase);

        Assert.NotNull(Waiting);
    }

    [Theory, InlineData(0), InlineData(1)]
    public void A_dropped_message_makes_a_purge_due_if_its_recipient_is_erased(int erases)
    {
        var edit = ReminderStateTests.Due("users/ann", "k", _journal.Now);
        _journal.Apply(new AdoptCatalog());
        _journal.Apply(ReminderStateTests.Change(edit));

        var drop = new MessageEdit(MessageAction.Drop, edit.Reminder) { Count = erases };
        _journal.Apply(new ChangeMessages(MessageEdit.Encode([drop]), _journal.Now.UtcTicks));

        Assert.Equal(erases > 0, Waiting is not null);
    }

    [Fact]
    public void An_erase_of_release_080_is_stored_as_unpurged_only_with_the_adoption()
    {
        Erase("a");
        _journal.Reopen();
        Assert.Equal(new Unpurged(Revision: 0, Since: 0), Waiting);
        Assert.DoesNotContain('p', _journal.KindsOfKeys());

        _journal.Apply(new AdoptCatalog());

        Assert.Equal(new Unpurged(Revision: 1, _journal.Now.UtcTicks), Waiting);
    }

    [Fact]
    public void A_purge_begins_after_half_the_time_and_is_overdue_after_all_of_it()
    {
        var schedule = new PurgeSchedule(8 * Day, _clock);
        var waiting = new Unpurged(Revision: 1, _clock.GetUtcNow().UtcTicks);

        _clock.Advance(3 * Day);
        Assert.False(schedule.TryBegin(waiting));

        _clock.Advance(Day);
        Assert.True(schedule.TryBegin(waiting));
        Assert.False(schedule.TryBegin(waiting));
        Assert.Null(schedule.ExplainDelay(waiting, isLeader: false));

        _clock.Advance(5 * Day);
        Assert.Contains("9 days ago", schedule.ExplainDelay(waiting, false), StringComparison.Ordinal);
        Assert.True(schedule.TryBegin(waiting));
    }

    [Fact]
    public void An_erase_under_a_clock_that_was_a_month_ahead_does_not_wait_for_that_month() =>
        Assert.True(new PurgeSchedule(7 * Day, _clock)
            .TryBegin(new Unpurged(Revision: 1, (_clock.GetUtcNow() + (30 * Day)).UtcTicks)));

    [Fact]
    public void Before_the_adoption_a_leader_purges_soon_and_then_only_after_another_erase()
    {
        var schedule = new PurgeSchedule(8 * Day, _clock);
        Erase("a");
        Assert.False(schedule.TryBegin(Waiting!));

        _clock.Advance(TimeSpan.FromHours(1));
        Assert.True(schedule.TryBegin(Waiting!));
        schedule.OnPurged(Waiting!);
        _clock.Advance(9 * Day);
        Assert.False(schedule.TryBegin(Waiting!));

        Erase("b");
        Assert.False(schedule.TryBegin(Waiting!));
        _clock.Advance(4 * Day);
        Assert.True(schedule.TryBegin(Waiting!));
    }

    [Fact]
    public async Task The_search_for_messages_passes_timers_and_the_ids_that_live_again()
    {
        Erase("user-ann");
        Erase("user-bob");
        _journal.Apply(WriteOf("user-bob", known: 0, (1, 1, [])));
        var key = MessageKeys.OfAggregate("shop", revision: 1, index: 0);
        var timers = Enumerable.Range(0, MessageReads.NamesMax).Select(id => Due("users/ann", $"!{id}"));
        _journal.Apply(ReminderStateTests.Change([.. timers]));
        _journal.Apply(
            ReminderStateTests.Change(Due("users/ann", key), Due("users/bob", key), Due("others/ann", key)));
        var users = CatalogValues.EntryOf("aggregate/user/0", new { IdPrefix = "user-", Region = "users" });
        await _journal.Client.TryChangeCatalogAsync(revision: null, [users], default);
        var query = new ListMessagesOfErased(From: default);

        var first = await _journal.Client.QueryAsync(query, default);
        var second = await _journal.Client.QueryAsync(query with { From = first.Next }, default);

        Assert.Empty(first.Messages);
        Assert.Equal("users/ann", Assert.Single(second.Messages).Recipient);
        Assert.Empty(second.Next);

        static ReminderEdit Due(string recipient, string key) =>
            ReminderStateTests.Due(recipient, key, DateTimeOffset.UnixEpoch);
    }

    public void Dispose() => _journal.Dispose();

    private long Erase(string id)
    {
        _journal.Now += Day;
        _journal.Apply(WriteOf(id, known: 0, (1, 1, [])));
        _journal.Apply(new EraseId(Name(id)));
        return _journal.Now.UtcTicks;
    }

    private sealed class StillClock : TimeProvider
    {
        private DateTimeOffset _now = DateTimeOffset.UnixEpoch;

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => _now.UtcTicks;

        public override DateTimeOffset GetUtcNow() => _now;

        public void Advance(TimeSpan time) => _now += time;
    }
}
