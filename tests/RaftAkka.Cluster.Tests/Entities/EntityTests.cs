using Akka.Actor;
using Akka.Persistence;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Persistence;
using RaftAkka.Testing;

namespace RaftAkka.Cluster.Tests.Entities;

[Collection(nameof(Notepads))]
public sealed class EntityTests(Notepads notepads)
{
    private RaftReminders Reminders => RaftReminders.Get(notepads.Sys);

    [Fact, Needs(Need.RealTime)]
    public async Task A_snapshot_shortens_the_recovery_and_replaces_the_one_before_it()
    {
        for (var number = 1; number <= 12; number++) await notepads.NoteAsync("diary", $"{number}");
        await Within.Eventually("the second is saved", () => FindSnapshotAsync(12), found => found == 10);
        await Within.Eventually("the first is deleted", () => FindSnapshotAsync(9), found => found is null);

        notepads.Passivate("diary");

        Assert.Equal("1 2 3 4 5 6 7 8 9 10 11 12", await notepads.ReadAsync("diary"));
        Assert.Equal("2", await notepads.AskAsync(new Notepad.CountReplayed("diary")));
    }

    [Fact]
    public async Task An_erase_empties_an_entity_of_a_test_region_and_answers_no_earlier_command()
    {
        var caller = notepads.CreateTestProbe();
        caller.Send(notepads.Region, new Notepad.Note("secret", "old"));
        await caller.ExpectMsgAsync("old");

        await RaftPersistence.Get(notepads.Sys).EraseAsync("notepad-secret");

        caller.Send(notepads.Region, new Notepad.Note("secret", "new"));
        await caller.ExpectMsgAsync("new");
    }

    [Fact, Needs(Need.RealTime)]
    public async Task Messages_that_arrive_backwards_and_twice_are_handled_once_and_in_their_order()
    {
        var messages = await notepads.HoldBackAsync(
            "backwards", new Notepad.Pass("ann", "backwards", ["a", "ignore"]),
            new Notepad.Pass("ann", "backwards", ["b", "c"]));

        foreach (var message in messages.Concat(messages).Reverse()) notepads.Region.Tell(message);
        await notepads.RunRemindersAsync();
        messages.ForEach(message => notepads.Region.Tell(message));

        Assert.Equal("a b c", await notepads.ReadAsync("backwards"));
    }

    [Fact, Needs(Need.RealTime)]
    public async Task A_message_that_overtakes_a_lost_one_brings_that_one_along()
    {
        var messages = await notepads.HoldBackAsync(
            "gap", new Notepad.Pass("bea", "gap", ["a", "ignore", "b"]));

        notepads.Region.Tell(messages[2]);
        await notepads.RunRemindersAsync();

        Assert.Equal("a b", await notepads.ReadAsync("gap"));
    }

    [Fact]
    public async Task A_reminder_that_is_canceled_on_its_way_does_not_reach_the_handler()
    {
        var held = await notepads.HoldBackAsync("late", new Notepad.Plan("late", "due", TimeSpan.Zero));
        await Reminders.CancelAsync(held[0].Recipient, held[0].Key);

        notepads.Region.Tell(held[0]);

        Assert.Equal("planned", await notepads.ReadAsync("late"));
    }

    [Fact, Needs(Need.RealTime)]
    public async Task The_test_kit_follows_a_chain_of_reminders_through_time_and_entities()
    {
        var start = notepads.Kit.Now;
        await notepads.AskAsync(new Notepad.Plan("clock", "tick", TimeSpan.FromMinutes(15)));

        await notepads.RunRemindersAsync(TimeSpan.FromMinutes(24));
        Assert.Equal("planned tick", await notepads.ReadAsync("clock"));

        await notepads.RunRemindersAsync(TimeSpan.FromMinutes(1));
        Assert.Equal("heard", await notepads.ReadAsync("clock-friend"));
        Assert.Equal(start.AddMinutes(25), notepads.Kit.Now);
    }

    [Fact, Needs(Need.RealTime)]
    public async Task A_repeating_reminder_is_handled_at_each_of_its_times()
    {
        var (recipient, hour) = (Recipient.Entity(Notepad.Region, "hourly"), TimeSpan.FromHours(1));
        await Reminders.ScheduleAsync(recipient, "bell", "ring", hour, interval: hour);

        await notepads.RunRemindersAsync(3 * hour);
        await Reminders.CancelAsync(recipient, "bell");

        Assert.Equal("ring ring ring", await notepads.ReadAsync("hourly"));
    }

    [Theory, Needs(Need.RealTime)]
    [InlineData("throw"), InlineData("large event"), InlineData(7)]
    public async Task A_reminder_that_cannot_be_handled_stays_pending_and_the_kit_names_it(object message)
    {
        var recipient = Recipient.Entity(Notepad.Region, $"stuck {message}");
        await Reminders.ScheduleAsync(recipient, "job", message, TimeSpan.Zero);

        var failure = await Assert.ThrowsAsync<TimeoutException>(
            () => notepads.Kit.RunRemindersAsync(timeout: TimeSpan.FromMilliseconds(50)));

        Assert.Contains($"the reminder \"job\" of {recipient}", failure.Message, StringComparison.Ordinal);
        Assert.Equal("", await notepads.ReadAsync(recipient.EntityId!));
        Assert.True(await Reminders.CancelAsync(recipient, "job"));
    }

    private async Task<long?> FindSnapshotAsync(long atMost)
    {
        var store = Akka.Persistence.Persistence.Instance.Apply(notepads.Sys).SnapshotStoreFor("");
        var load = new LoadSnapshot("notepad-diary", new SnapshotSelectionCriteria(atMost), atMost);
        return (await store.Ask<LoadSnapshotResult>(load, Patience.Limit)).Snapshot?.Metadata.SequenceNr;
    }
}
