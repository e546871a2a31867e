using Akka.Actor;
using Akka.Hosting;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Persistence;

namespace Manual;

/// <summary>The setup and the calls in docs/building/reminders.md.</summary>
public static class ReminderSetup
{
    public static void Configure(AkkaConfigurationBuilder akka)
    {
        akka.WithRaftPersistence("data/journal")
            .WithReminders(reminders => reminders.AddActor<Newsletter>("newsletter"));
    }

    public static async Task UseAsync(ActorSystem system)
    {
        var reminders = RaftReminders.Get(system);
        var newsletter = Recipient.Actor("newsletter");
        await reminders.ScheduleAsync(
            newsletter, "daily", "Good morning", TimeSpan.FromHours(1), interval: TimeSpan.FromDays(1));
        await foreach (var pending in reminders.ListAsync(newsletter)) Console.WriteLine(pending);
        await reminders.CancelAsync(newsletter, "daily");
    }
}

public sealed class Newsletter : ReceiveActor
{
    public Newsletter() => Receive<Reminder>(reminder =>
    {
        Console.WriteLine(reminder.Message);
        reminder.Acknowledge();
    });
}
