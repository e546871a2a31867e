using Akka.Configuration;
using Akka.Event;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Telemetry;
using RaftAkka.TestKit;

namespace RaftAkka.Cluster.Tests.Reminders;

/// <summary>What the log says when the application changes a reminder's message after its call.</summary>
[Needs(Need.RealTime)]
public sealed class ChangedMessageWarningTests() : PatientTestKit(
    ConfigurationFactory.ParseString("akka.loglevel = WARNING").WithFallback(JournalTestKit.Config()))
{
    private static readonly Recipient Cook = Recipient.Actor("cook");

    [Fact]
    public async Task Calls_that_clear_their_messages_store_them_as_they_were_and_warn_once()
    {
        var reminders = RaftReminders.Get(Sys);
        reminders.Register(Cook.Name, CreateTestProbe());
        Sys.EventStream.Subscribe(TestActor, typeof(Warning));

        await reminders.ApplyAsync(ScheduleAndClear("tea"));
        await reminders.ApplyAsync(ScheduleAndClear("cup"));
        Sys.Log.Warning("The end.");

        var warnings = ReceiveUntilEnd().Where(warning => LogIds.Of(warning) == LogId.ObjectChanged);
        Assert.Matches("reminder for \"cook\".* its state at the call", $"{Assert.Single(warnings).Message}");
        var stored = await reminders.ListAsync(Cook).ToListAsync();
        Assert.Equal(["cup", "tea"], stored.SelectMany(reminder => (List<string>)reminder.Message));
    }

    private static IEnumerable<ReminderChange> ScheduleAndClear(string item)
    {
        List<string> items = [item];
        yield return ReminderChange.Schedule(Cook, item, items, TimeSpan.FromDays(1));
        items.Clear();
    }

    private IEnumerable<Warning> ReceiveUntilEnd()
    {
        while (ExpectMsg<Warning>() is { Message: not "The end." } warning) yield return warning;
    }
}
