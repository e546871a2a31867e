using RaftAkka.Cluster.Reminders;
using RaftAkka.Persistence;

namespace RaftAkka.Cluster.Tests.Entities;

[Collection(nameof(Notepads))]
public sealed class TestRegionTests(Notepads notepads)
{
    private RaftReminders Reminders => RaftReminders.Get(notepads.Sys);

    [Fact]
    public async Task A_passivation_waits_for_a_write_and_the_commands_behind_it()
    {
        var answers = Enumerable.Range(1, 3).Select(number => notepads.NoteAsync("diary", $"{number}"));
        var earlier = Task.WhenAll(answers);

        notepads.Passivate("diary");

        Assert.Equal("1 2 3", await notepads.ReadAsync("diary"));
        Assert.Equal(["1", "1 2", "1 2 3"], await earlier);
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

    [Fact]
    public async Task An_erased_entity_recovers_only_what_it_has_stored_since()
    {
        for (var number = 1; number <= 11; number++) await notepads.NoteAsync("reborn", "old");

        await RaftPersistence.Get(notepads.Sys).EraseAsync("notepad-reborn");
        for (var number = 1; number <= 6; number++) await notepads.NoteAsync("reborn", $"{number}");
        notepads.Passivate("reborn");

        Assert.Equal("1 2 3 4 5 6", await notepads.ReadAsync("reborn"));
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
    [InlineData("throw"), InlineData("ignore")]
    public async Task A_reminder_that_cannot_be_handled_stays_pending_and_the_kit_names_it(string message)
    {
        var recipient = Recipient.Entity(Notepad.Region, $"stuck {message}");
        await Reminders.ScheduleAsync(recipient, "job", message, TimeSpan.Zero);

        var failure = await Assert.ThrowsAsync<TimeoutException>(
            () => notepads.Kit.RunRemindersAsync(timeout: TimeSpan.FromMilliseconds(50)));

        Assert.Contains($"the reminder \"job\" of {recipient}", failure.Message, StringComparison.Ordinal);
        Assert.Equal("", await notepads.ReadAsync(recipient.EntityId!));
        Assert.True(await Reminders.CancelAsync(recipient, "job"));
    }
}
