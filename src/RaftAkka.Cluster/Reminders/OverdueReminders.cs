using System.Text;
using RaftAkka.Client;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Reminders;

namespace RaftAkka.Cluster.Reminders;

/// <summary>
/// Finds the pending reminder with the earliest due time, with bounded work. The journal sorts a queue by
/// next attempt and searches only its head, so it can miss a reminder that is backing off. Therefore this
/// node's deliveries report what they claim, and this class tracks the oldest such reminder by name.
/// </summary>
/// <param name="journal">The journal.</param>
/// <param name="clock">Measures the time since the servers last refused a query.</param>
/// <param name="ownQueues">The queues of this node, which are all that a limited role may read.</param>
internal sealed class OverdueReminders(
    JournalClient journal, TimeProvider clock, Func<IEnumerable<string>> ownQueues)
{
    // Servers log what they refuse, so a refused query is not repeated for this time.
    private static readonly TimeSpan RefusalMemory = TimeSpan.FromMinutes(10);

    private readonly Lock _following = new();
    private StoredReminder? _followed;
    private long? _roleRefusedAt;

    /// <summary>Tracks a reminder that was just pending, unless an older one is already tracked.</summary>
    public void Report(StoredReminder reminder)
    {
        // Also replace the tracked reminder once its next attempt is past: it has either ended, or a claim
        // will report it again.
        lock (_following)
            if (_followed is null || reminder.Due <= _followed.Due || reminder.Claimed > _followed.Next)
                _followed = reminder;
    }

    /// <param name="now">The time of reminders.</param>
    /// <param name="backoff">No next attempt is further ahead than this.</param>
    /// <param name="token">Ends the wait.</param>
    /// <returns>The oldest reminder that is due; null if there is none.</returns>
    public async Task<StoredReminder?> FindOldestAsync(
        DateTimeOffset now, TimeSpan backoff, CancellationToken token)
    {
        var before = (long)Int128.Min((Int128)now.UtcTicks + backoff.Ticks + 1, StoredReminder.TicksMax);
        var found = await SearchAllAsync(before, token).ConfigureAwait(false);
        if (await ReadFollowedAsync(token).ConfigureAwait(false) is { } followed) found.Add(followed);

        var oldest = found.Where(reminder => reminder.Due <= now.UtcTicks).MinBy(reminder => reminder.Due);
        if (oldest is not null) Report(oldest);
        return oldest;
    }

    private bool IsRecent(long? time) => time is { } then && clock.GetElapsedTime(then) < RefusalMemory;

    private async Task<StoredReminder?> ReadFollowedAsync(CancellationToken token)
    {
        StoredReminder? followed;
        lock (_following) followed = _followed;
        if (followed is null) return null;

        var name = followed.Name();
        var current = await journal.ListRemindersAsync(name, 1, token).FirstOrDefaultAsync(token)
            .ConfigureAwait(false);
        if (current is not null && current.Token == followed.Token && current.Due == followed.Due
            && !await IsKeptWaitingAsync(current, token).ConfigureAwait(false))
            return current;

        lock (_following)
            if (ReferenceEquals(_followed, followed)) _followed = null;
        return null;
    }

    // A sender's later messages wait whenever its oldest one does. The answer also covers a paused delivery.
    private async Task<bool> IsKeptWaitingAsync(StoredReminder reminder, CancellationToken token) =>
        await journal.QueryAsync(new ReadMessages(reminder.SenderPrefix(), 1), token).ConfigureAwait(false)
            is [{ Status.IsKeptWaiting: true }];

    private async Task<List<StoredReminder>> SearchAllAsync(long before, CancellationToken token)
    {
        try
        {
            if (!IsRecent(_roleRefusedAt)) return await SearchAsync([], before, token).ConfigureAwait(false);
        }
        catch (NotPermittedException)
        {
            _roleRefusedAt = clock.GetTimestamp();
        }

        var found = new List<StoredReminder>();
        foreach (var queue in ownQueues())
            found.AddRange(
                await SearchAsync(Encoding.UTF8.GetBytes(queue), before, token).ConfigureAwait(false));
        return found;
    }

    private Task<List<StoredReminder>> SearchAsync(byte[] prefix, long before, CancellationToken token) =>
        journal.QueryAsync(new FindOldestReminder(prefix, before), token);
}
