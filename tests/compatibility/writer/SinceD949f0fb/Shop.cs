using System.Threading.Channels;
using Akka.Actor;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Akka.Persistence.Query;
using RaftAkka.Cluster.Projections;
using RaftAkka.Cluster.Reminders;

namespace RaftAkka.Compatibility;

/// <summary>
/// Sends each kind of command that the public API of a journal has. A round adds reminders and projections
/// under its own name, and changes those that all rounds share.
/// </summary>
internal sealed class Shop(JournalApplication application, string round)
{
    public const string Order = "order";
    public const string Invoice = "invoice";

    private static readonly TimeSpan Decades = TimeSpan.FromDays(50 * 365);
    private static readonly DateTimeOffset Past = new(2020, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly DateTimeOffset Future = new(2070, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private readonly Channel<Reminder> _delivered = Channel.CreateUnbounded<Reminder>();

    public static Recipient Mailer { get; } = Recipient.Actor("mailer");

    public static Recipient Booking { get; } = Recipient.Entity("bookings", "größe/42");

    public static async Task PlayAsync(LoopbackCluster cluster, string round)
    {
        await using (var application = new JournalApplication(cluster))
        {
            var shop = new Shop(application, round);
            await shop.ScheduleRemindersAsync();
            await shop.ReceiveRemindersAsync();
            await shop.WriteOrdersAsync();
            await shop.RunProjectionsAsync();
        }

        // No worker runs now, so these changes stay as they are.
        await using var stopped = new JournalApplication(cluster);
        await new Shop(stopped, round).CleanUpAsync();
    }

    private static Task CountAsync(EventEnvelope envelope, ProjectionContext context)
    {
        if (envelope.Event is "poison") throw new InvalidOperationException("The order has no price: € ?");

        context.Add("orders", 1);
        context.Add($"of {envelope.PersistenceId}", -2.50m);
        return Task.CompletedTask;
    }

    private static async Task BillAsync(EventEnvelope envelope, ProjectionContext context)
    {
        await CountAsync(envelope, context);
        context.Emit("invoices", new Tagged($"for {Account.Text(envelope.Event)}", [Invoice]));
    }

    private async Task ScheduleRemindersAsync()
    {
        var reminders = application.Reminders;
        var inbox = application.System.ActorOf(Props.Create(() => new Receiver(_delivered.Writer)));
        reminders.Register(Mailer.Name, inbox);
        reminders.RegisterEntities(Booking.Name, inbox);

        await reminders.ScheduleAsync(Mailer, "replaced", round, Future);
        await reminders.ScheduleAsync(Mailer, $"{round} delayed", new byte[] { 0, 255 }, Decades);
        await reminders.ScheduleAsync(Booking, $"{round} repeating", "€ 5", Future, TimeSpan.FromDays(1));
        await reminders.ApplyAsync(
        [
            ReminderChange.Schedule(Mailer, "canceled", "soon", Future),
            ReminderChange.Schedule(Booking, "canceled by an event", "soon", Future),
        ]);
        await reminders.CancelAsync(Mailer, "canceled");
        await reminders.CancelAsync(Mailer, "absent");

        await application.WriteAsync(
            "booking", [$"{round} held", $"{round} paid"],
            ReminderChange.Schedule(Booking, $"{round} with an event", "release", Decades),
            ReminderChange.Cancel(Booking, "canceled by an event"));
        await application.WriteAsync(
            "erased", [round], ReminderChange.Schedule(Mailer, "of the erased id", "soon", Future));

        // The log has this write, but the servers refuse it.
        var unknown = ReminderChange.Schedule(Recipient.Actor("unknown"), "refused", "never", Future);
        await application.AskAsync<Account.Rejected>("booking", new Account.Write(["refused"], unknown));
    }

    private async Task ReceiveRemindersAsync()
    {
        var once = await DeliverAsync(Mailer, "acknowledged", interval: null);
        var repeating = await DeliverAsync(Mailer, $"{round} acknowledged, repeating", Decades);
        await application.Reminders.ApplyAsync(
            [ReminderChange.Acknowledge(once), ReminderChange.Acknowledge(repeating)]);

        var expiry = await DeliverAsync(Booking, "acknowledged by an event", interval: null);
        await application.WriteAsync("booking", [$"{round} released"], ReminderChange.Acknowledge(expiry));

        await DeliverAsync(Booking, $"{round} attempted", interval: null);
    }

    private async Task<Reminder> DeliverAsync(Recipient recipient, string key, TimeSpan? interval)
    {
        await application.Reminders.ScheduleAsync(recipient, key, "due", Past, interval);
        return await _delivered.Reader.ReadAsync().AsTask().WaitAsync(JournalApplication.WaitMax);
    }

    private async Task WriteOrdersAsync()
    {
        var first = await application.WriteAsync("anna", [new Tagged($"{round} tea", [Order, "red"])]);
        await application.AskAsync<SaveSnapshotSuccess>("anna", new Account.Save($"{round} deleted"));
        await application.WriteAsync("anna", [new Tagged("poison", [Order]), $"{round} without tags"]);
        await application.AskAsync<SaveSnapshotSuccess>("anna", new Account.Save($"{round} small"));
        await application.AskAsync<DeleteSnapshotsSuccess>("anna", new Account.DropSnapshots(first));

        await application.WriteAsync("größe/名前", [new Tagged(new byte[] { 0, 255 }, [Order])]);
        await application.AskAsync<SaveSnapshotSuccess>("größe/名前", new Account.Save(new byte[600_000]));

        await application.WriteAsync("erased", [new Tagged("poison", [Order])]);
        await application.AskAsync<SaveSnapshotSuccess>("erased", new Account.Save(round));
    }

    private async Task RunProjectionsAsync()
    {
        var projections = application.Projections;
        var skipping = new ProjectionOptions
        {
            Tag = Order,
            Workers = 2,
            OnFailure = ProjectionFailure.Skip,
            Attempts = 1,
        };

        // With the first round's function, the catalog would take a new projection for a renamed one.
        Func<EventEnvelope, ProjectionContext, Task> count =
            round == "a" ? CountAsync : (envelope, context) => CountAsync(envelope, context);
        await RunAsync("billing", BillAsync, skipping with { Workers = round == "a" ? 2 : 3 });
        await RunAsync($"{round}-all", count, skipping with { Tag = null });
        foreach (var name in new[] { $"{round}-paused", $"{round}-reset", "removed" })
            await RunAsync(name, count, skipping);
        await projections.PauseAsync($"{round}-paused");

        var minute = TimeSpan.FromMinutes(1);
        var retrying =
            new ProjectionOptions { Tag = Order, Workers = 1, MinBackoff = minute, MaxBackoff = minute };
        projections.Start($"{round}-failing", count, retrying);
        using var deadline = new CancellationTokenSource(JournalApplication.WaitMax);
        while ((await projections.GetStatusAsync($"{round}-failing", deadline.Token)).Failures is [])
            await Task.Yield();

        Task RunAsync(
            string name, Func<EventEnvelope, ProjectionContext, Task> handler, ProjectionOptions options)
        {
            projections.Start(name, handler, options);
            return projections.WaitForEndAsync(name, JournalApplication.WaitMax);
        }
    }

    private async Task CleanUpAsync()
    {
        var projections = application.Projections;
        await projections.PauseAsync($"{round}-all");
        await projections.ResumeAsync($"{round}-all");
        await projections.ResetAsync($"{round}-reset", afterOffset: 2);
        await projections.RemoveAsync("removed");

        // The projections have not seen these two events, and count them as deleted.
        var last = await application.WriteAsync("emptied", [new Tagged(round, [Order])]);
        await application.AskAsync<DeleteMessagesSuccess>("emptied", new Account.Drop(last));
        await application.WriteAsync("erased", [new Tagged(round, [Order])]);
        await application.EraseAsync("erased");
    }

    private sealed class Receiver(ChannelWriter<Reminder> delivered) : UntypedActor
    {
        protected override void OnReceive(object message) => delivered.TryWrite((Reminder)message);
    }
}
