using RaftAkka.Cluster.Reminders;
using RaftAkka.TestKit;
using Xunit;

namespace Manual;

[Needs(Need.RealTime)]
public sealed class NewsletterTests() : Akka.TestKit.Xunit2.TestKit(JournalTestKit.Config())
{
    [Fact]
    public async Task The_greeting_comes_after_an_hour()
    {
        var (kit, reminders) = (JournalTestKit.Get(Sys), RaftReminders.Get(Sys));
        reminders.Register("newsletter", TestActor);
        await reminders.ScheduleAsync(Recipient.Actor("newsletter"), "daily", "Hello", TimeSpan.FromHours(1));

        await kit.AdvanceAsync(TimeSpan.FromMinutes(59));
        Assert.False(HasMessages);

        await kit.AdvanceAsync(TimeSpan.FromMinutes(1));
        Assert.Equal("Hello", ExpectMsg<Reminder>().Message);
    }
}
