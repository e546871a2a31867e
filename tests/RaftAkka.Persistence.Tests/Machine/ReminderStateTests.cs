using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Catalog;
using RaftAkka.Persistence.Copying;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Moving;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Persistence.Wire;
using RaftAkka.Protocol.Engines;
using RaftAkka.Testing;
using static RaftAkka.JournalTesting.DirectJournal;

namespace RaftAkka.Persistence.Tests.Machine;

public sealed class ReminderStateTests : IDisposable
{
    private static readonly DateTimeOffset Start = DateTimeOffset.UnixEpoch;
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly DirectJournal _journal = new();

    [Fact]
    public void The_bytes_of_a_write_with_a_reminder_and_of_its_state_are_those_of_format_2()
    {
        var write = With(WriteOf("i", 0, (1, 0, [])), new ReminderEdit(
            ReminderAction.ScheduleKnown, new("t/e", "k") { Token = 7, Due = 9, Message = [1, 0] }, 0, 5));
        _journal.Apply(write);

        Assert.Equal(1, _journal.Machine.FeatureLevelOf(write.Encode()));
        Assert.Equal(
            "4A0209000169000000000013010005" + "03742F65016B00" + "070900000000020100" + "010000",
            Convert.ToHexString(write.Encode()));
        Assert.Equal(
            [
                "# 23 4 02010100",
                "D 44742FFF00000000000000090000000000000001 5 742F65FF6B",
                "Q 51742F 4 01010901",
                "R 52742F65FF6B 11 0101070900000009020100",
                "W 570000000000000001742F65FF6B 0 ",
            ],
            _journal.Dump().Where(pair => "#DQRW".Contains(pair[0], StringComparison.Ordinal)));
    }

    [Fact]
    public void A_late_acknowledgement_refuses_its_write_from_level_7_on_and_a_conflict_comes_first()
    {
        var late = new ReminderEdit(ReminderAction.Acknowledge, new("a", "k") { Token = 7 });
        Assert.IsType<Done>(_journal.Apply(With(WriteOf("i", 0, (1, 0, [])), late)));

        _journal.Apply(new AdoptCatalog());

        Assert.IsType<WriterConflict>(_journal.Apply(With(WriteOf("i", 0, (1, 0, [])), late)));
        Assert.IsType<MessageNotPending>(_journal.Apply(With(WriteOf("i", 1, (2, 0, [])), late)));
        Assert.IsType<Done>(_journal.Apply(WriteOf("i", 1, (2, 0, []))));
    }

    [Fact]
    public async Task A_reminder_waits_for_the_clocks_of_both_the_leader_and_the_node()
    {
        _journal.Apply(Change(Due("a", "k", Start + Second)));

        Assert.Empty(await ClaimAsync(leader: Start, node: Start.AddYears(1)));
        Assert.Empty(await ClaimAsync(leader: Start.AddYears(1), node: Start));
        Assert.Single(await ClaimAsync(leader: Start.AddYears(1), node: Start + Second));

        // The leader's clock is corrected, and the retry has not jumped with it.
        Assert.Equal(2, (await ClaimAsync(Start + (2 * Second), Start + (2 * Second))).Single().Attempts);
    }

    [Theory, InlineData(true, 10), InlineData(false, 1)]
    public async Task Reminders_that_fail_together_come_back_apart_from_level_7_on(bool isAdopted, int times)
    {
        if (isAdopted) _journal.Apply(new AdoptCatalog());
        _journal.Apply(Change([.. Enumerable.Range(0, 10).Select(key => Due("a", $"{key}", Start))]));
        await ClaimAsync(Start, Start);

        var again = await ClaimAsync(Start + Second, Start + Second);

        Assert.Equal(times, again.DistinctBy(one => one.Next).Count());
        Assert.All(again, one => Assert.InRange(new TimeSpan(one.Next - one.Claimed).TotalSeconds, 1.33, 2));
    }

    [Theory, InlineData(-1), InlineData(1)]
    public async Task A_delay_ends_by_the_later_of_the_clocks_of_sender_and_leader(int years)
    {
        _journal.Apply(Change(Due("a", "k", Start.AddYears(years)) with { Delay = Second.Ticks }));

        Assert.Equal((years < 0 ? Start + Second : Start.AddYears(1)).UtcTicks, (await ListAsync())[0].Due);
    }

    [Fact]
    public void A_full_queue_takes_a_reminder_in_place_of_one_that_the_same_command_ends()
    {
        var (old, next) = (Due("a", "old", Start), Due("a", "next", Start) with { Limit = 1 });
        var acknowledge = old with { Action = ReminderAction.Acknowledge };
        var outdated = acknowledge with { Reminder = old.Reminder with { Token = 1 } };
        _journal.Apply(Change(old));

        Assert.IsType<TooManyReminders>(_journal.Apply(Change(outdated, next)));
        Assert.IsType<RemindersChanged>(_journal.Apply(Change(acknowledge, next)));
    }

    [Fact]
    public async Task An_unfinished_import_neither_changes_nor_claims_nor_lists_reminders()
    {
        _journal.Apply(new ImportEvents(0, 0));

        Assert.IsType<ImportUnfinished>(_journal.Apply(Change(Due("a", "k", Start))));
        Assert.IsType<ImportUnfinished>(_journal.Apply(Claim("a", Start)));
        await Assert.ThrowsAsync<InvalidDataException>(ListAsync);
    }

    [Fact]
    public async Task A_poll_ends_for_an_earlier_reminder_of_its_queue_also_from_a_snapshot()
    {
        _journal.Apply(Change(Due("a", "k", Start + (9 * Second))));
        var poll = PollAsync(Start + (9 * Second));

        _journal.Apply(Change(Due("a", "later", Start + (10 * Second)), Due("b", "k", Start)));
        Assert.Equal(1, _journal.WaitingPolls);
        _journal.Apply(Change(Due("a", "sooner", Start + Second)));
        Assert.Equal((Start + Second).UtcTicks, await poll);

        poll = PollAsync(Start + Second);
        _journal.Reopen(Change(Due("a", "now", Start)));
        Assert.Equal(Start.UtcTicks, await poll);
    }

    [Fact]
    public async Task An_erase_removes_the_reminders_of_the_ids_writes_at_once_and_their_keys_in_steps()
    {
        for (var known = 0; known < 3; known++)
            _journal.Apply(With(
                WriteOf("id", known, (known + 1, 0, [])),
                [.. Enumerable.Range(known * 1000, 1000).Select(key => Due("a", $"{key}", Start))]));
        _journal.Apply(Change(Due("a", "7", Start)));
        Assert.Equal(3000, (await ListAsync()).Count);

        _journal.Apply(new EraseId(Name("id")));
        Assert.Equal("7", (await ListAsync()).Single().Key);

        await _journal.Client.FinishErasesAsync([], default);
        Assert.Equal("#DQRY", _journal.KindsOfKeys());
    }

    [Fact]
    public void Only_scheduling_counts_against_a_filling_disk()
    {
        var cancel = new ReminderEdit(ReminderAction.Cancel, new("a", "k"));

        Assert.Equal(0, GrowthOf(Change(cancel, cancel with { Action = ReminderAction.Acknowledge })));
        Assert.Equal(0, GrowthOf(Claim("a", Start)));
        Assert.NotEqual(0, GrowthOf(Change(cancel, Due("a", "k", Start))));

        long GrowthOf(JournalCommand command) =>
            ((IGrowingMachine)_journal.Machine).GrowthOf(command.Encode()).Bytes;
    }

    [Fact]
    public void A_role_needs_the_id_and_every_recipient_among_its_prefixes()
    {
        var (own, foreign) = (Due("orders/1", "k", Start), Due("bills/1", "k", Start));
        JournalRequest[] permitted =
        [
            Change(own), With(WriteOf("order-1", 0, (1, 0, [])), own), Claim("orders/", Start),
            new ListReminders(Name("orders/1"), 1), Edit(MessageAction.Park, own),
            new PauseDeliveries(Name("orders"), IsPaused: true), new ListTroubled(Name("orders/")),
        ];
        JournalRequest[] denied =
        [
            Change(own, foreign), Claim("bills/", Start),
            With(WriteOf("order-1", 0, (1, 0, [])), own, foreign),
            With(WriteOf("bill-1", 0, (1, 0, [])), own), new ListReminders(default, 1),
            new ImportReminders(ReminderEdit.Encode([own with { Action = ReminderAction.Import }])),
            Edit(MessageAction.Park, own, foreign), new PauseDeliveries(default, IsPaused: true),
            new ListTroubled(default), new ReadDeliveries(), new ImportPauses(Pauses.None),
        ];

        Assert.All(permitted, request => Assert.True(IsWithin(request)));
        Assert.All(denied, request => Assert.False(IsWithin(request)));

        static bool IsWithin(JournalRequest request) =>
            new JournalPolicy().IsWithinAny(request.Encode(), [Name("order-"), Name("orders/")]);
    }

    [Fact]
    public async Task Damaged_commands_are_refused_or_valid_and_leave_the_indexes_whole()
    {
        var end = StoredReminder.TicksMax;
        var last = new StoredReminder("a", "k") { Due = end, Interval = end, Message = [1, 0] };
        JournalCommand[] commands =
        [
            With(WriteOf("id", 0, (1, 0, [])), Due("a", "k", Start)), Claim("a", Start),
            Change(new(ReminderAction.Schedule, last, end), new(ReminderAction.Acknowledge, last)),
            Change(Due("b", "k", Start)),
            .. Enum.GetValues<MessageAction>().Select(action => Edit(action, Due("b", "k", Start))),
        ];

        foreach (var bytes in commands.Select(command => command.Encode()).SelectMany(
            valid => Corrupted.InOneByte(valid, 0x01, 0x80).Prepend(valid)))
            if (_journal.Machine.Validate(bytes) is null) _journal.Apply(bytes);

        var count = (await ListAsync()).Select(RawReminder.Of).ToList().Count;
        Assert.Equal((count, count), (Keys('D'), Keys('R')));
        Assert.Empty(_journal.BrokenInvariants());

        int Keys(char kind) => _journal.KindsOfKeys().Count(letter => letter == kind);
    }

    public void Dispose() => _journal.Dispose();

    internal static ReminderEdit Due(string recipient, string key, DateTimeOffset due) =>
        new(ReminderAction.ScheduleKnown, new(recipient, key) { Due = due.UtcTicks, Message = [1, 0, 65] });

    internal static ChangeReminders Change(params ReminderEdit[] edits) => new(ReminderEdit.Encode(edits));

    internal static ChangeMessages Edit(MessageAction action, params ReminderEdit[] stored) => new(
        MessageEdit.Encode(stored.Select(one => new MessageEdit(action, one.Reminder)
        {
            Count = 1,
            Error = "No van.",
            Pace = new("lane", Concurrent: 1, Interval: 1),
        })),
        NodeTime: StoredReminder.TicksMax);

    internal static WriteWithReminders With(WriteEvents write, params ReminderEdit[] edits) =>
        new(write.Id, write.Known, write.Events, ReminderEdit.Encode(edits));

    internal static ClaimReminders Claim(string to, DateTimeOffset now) =>
        new(Name(to), now.UtcTicks, CountMax: 10, MinBackoff: Second.Ticks, MaxBackoff: 60 * Second.Ticks);

    private Task<List<StoredReminder>> ListAsync() =>
        DirectJournal.ListAsync(_journal.Client.ListRemindersAsync([], long.MaxValue, default));

    private async Task<List<StoredReminder>> ClaimAsync(DateTimeOffset leader, DateTimeOffset node)
    {
        _journal.Now = leader;
        var claimed = (RemindersClaimed)_journal.Apply(Claim("a", node));
        return await _journal.Client.QueryAsync(new ReadClaimed(Name("a"), claimed.Positions), default);
    }

    private async Task<long> PollAsync(DateTimeOffset known)
    {
        var poll = new PollReminders(Name("a"), known.UtcTicks);
        return (await _journal.Client.PollAsync(poll, default).WaitAsync(Patience.Limit)).First;
    }
}
