using Akka.Actor;
using Akka.Configuration;
using RaftAkka.Cluster.Reminders;
using RaftAkka.TestKit;

namespace RaftAkka.Cluster.Tests.Reminders;

/// <summary>The journal's section names another plugin, which knows nothing of reminders.</summary>
[Needs(Need.RealTime)]
public sealed class ForeignPluginTests() : PatientTestKit(ConfigurationFactory.ParseString(
    """
    akka.loglevel = OFF
    akka.persistence.journal.raft.class = "Akka.Persistence.Journal.MemoryJournal, Akka.Persistence"
    """).WithFallback(PatientApplication.Journal).WithFallback(JournalTestKit.Config()))
{
    [Fact]
    public void A_write_whose_reminders_do_not_reach_our_plugin_fails()
    {
        RaftReminders.Get(Sys).Register("mailer", TestActor);
        var change = ReminderChange.Schedule(Recipient.Actor("mailer"), "k", "hello", TimeSpan.FromHours(1));

        Sys.ActorOf(
            Props.Create(() => new Planner("a", TestActor, ""))).Tell(new Planner.Step("one", change));

        Assert.Contains(
            "did not reach", ExpectMsg<InvalidOperationException>().Message, StringComparison.Ordinal);
    }
}
