using RaftAkka.Hosting.Runtime;
using RaftAkka.Persistence.Reminders;

namespace RaftAkka.Cluster.Reminders;

/// <summary>Lets the test kit drive a node's reminders.</summary>
internal sealed class ReminderWork(ReminderStore store, LocalRecipients recipients) : IReminderWork
{
    public async Task DeliverAsync(CancellationToken token)
    {
        await store.Acknowledged.WaitAsync(token).ConfigureAwait(false);
        await recipients.DrainAsync(token).ConfigureAwait(false);
    }

    // It reads all reminders, of which a test has few.
    public async Task<PendingReminder?> FindFirstAsync(DateTimeOffset end, CancellationToken token)
    {
        var due = store.ListAllAsync(token).Where(one => one.Due <= end && recipients.Has(one.Stored.Queue));
        var blockedSenders = new HashSet<(string Recipient, string Prefix)>();
        PendingReminder? first = null;
        await foreach (var reminder in due.OrderBy(one => one.Due).ConfigureAwait(false))
        {
            if (first?.Time < reminder.Due) break;

            var stored = reminder.Stored;
            var sender = (stored.Recipient, MessageKeys.PrefixOf(stored.Key));
            if (stored.Status is { IsParked: true }) blockedSenders.Add(sender);
            if (blockedSenders.Contains(sender)) continue;

            var pending = new PendingReminder(reminder.Id, reminder.Due, ReminderText.Of(stored));
            if (!await AwaitsRetryAsync(reminder).ConfigureAwait(false)) return pending;

            blockedSenders.Add(sender);
            var retry = pending with { Time = new(stored.Next, TimeSpan.Zero), HasFailed = true };
            if (first is null || retry.Time < first.Time) first = retry;
        }

        return first;
    }

    private async Task<bool> AwaitsRetryAsync(Reminder reminder) => reminder.Attempts > 0
        && recipients.FindDelivery(reminder.Stored.Queue) is { } delivery
        && await delivery.AwaitsRetryAsync(reminder.Stored).ConfigureAwait(false);
}
