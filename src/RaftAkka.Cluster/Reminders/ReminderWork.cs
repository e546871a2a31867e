using RaftAkka.Hosting.Runtime;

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
    public async Task<PendingReminder?> FindFirstAsync(CancellationToken token)
    {
        var first = await store.ListAllAsync(token).Where(one => recipients.Has(one.Stored.Queue))
            .MinByAsync(one => one.Due, cancellationToken: token).ConfigureAwait(false);
        return first is null ? null : new PendingReminder(first.Id, first.Due, ReminderText.Of(first.Stored));
    }
}
