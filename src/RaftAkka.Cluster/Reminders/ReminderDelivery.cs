using System.Runtime.Serialization;
using Akka.Event;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Telemetry;

namespace RaftAkka.Cluster.Reminders;

/// <summary>
/// Sends the reminders of one queue to an actor or to a region of entities. Each waits in a mailbox with its
/// message, so a <see cref="ReminderBrake"/> limits their number.
/// </summary>
/// <param name="queue">An actor's name; or a shard type's name and a slash.</param>
/// <param name="send">Hands a reminder over, or throws a <see cref="ReminderRefusedException"/>.</param>
/// <param name="store">The journal, and the clock for all waits.</param>
/// <param name="settings">The rate and the back-off.</param>
/// <param name="log">The application's log.</param>
internal sealed class ReminderDelivery(
    string queue, Action<Reminder> send, ReminderStore store, ReminderSettings settings, ILoggingAdapter log)
    : ClaimLoop(queue, store, settings, log)
{
    private ReminderBrake Brake => field ??= new(Queue, Store, Settings);

    protected override Task<bool> IsPausedAsync(CancellationToken token) => Brake.IsOnAsync(token);

    protected override async Task<int> SendAsync(RemindersClaimed claim, CancellationToken token)
    {
        var claimed = await Store.MatchAsync(QueueBytes, [.. claim.Positions], token).ConfigureAwait(false);
        ReportOldest(claimed.Select(one => one.Reminder));
        var failures = claimed.Select(TrySend).OfType<Exception>().ToList();
        if (failures is [var first, ..])
            Log.Error(
                LogId.RemindersNotSent, "{0} reminders were not sent. {1}", failures.Count, first.Message);
        return claimed.Count;
    }

    /// <returns>Why the reminder cannot be sent; null if it can.</returns>
    private Exception? TrySend(ClaimedReminder claimed)
    {
        var reminder = new Reminder(claimed.Reminder, Store);
        try
        {
            _ = reminder.Message;

            // With a test clock, ignore the brake, because the test kit guarantees delivery of every due
            // reminder.
            var isSent = Brake.MaySend(claimed) || Store.HasTestClock;
            if (isSent) send(reminder);
            Brake.Add(claimed, isSent);
            return null;
        }
        catch (Exception e) when (e is SerializationException or ReminderRefusedException)
        {
            return e;
        }
    }
}
