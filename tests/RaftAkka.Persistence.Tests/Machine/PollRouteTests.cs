using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Persistence.Wire;

namespace RaftAkka.Persistence.Tests.Machine;

/// <summary>A client sends the polls for reminders to the leader, and the others to its own server.</summary>
public sealed class PollRouteTests
{
    [Fact]
    public void The_polls_of_views_and_erases_stay_local()
    {
        var name = "orders"u8.ToArray();

        Assert.True(RequestFrame.IsReminderPoll(new PollReminders(name, KnownFirst: 0).Encode()));
        Assert.False(RequestFrame.IsReminderPoll(new PollPage(Source.Tag, name, After: 0).Encode()));
        Assert.False(RequestFrame.IsReminderPoll(new PollErases(After: 0).Encode()));
    }
}
