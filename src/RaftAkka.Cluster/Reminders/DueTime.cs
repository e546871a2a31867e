using RaftAkka.Persistence.Reminders;

namespace RaftAkka.Cluster.Reminders;

/// <summary>
/// When a scheduled reminder or a message is due. The journal stores the later of both members, because only
/// it knows its own time.
/// </summary>
/// <param name="Ticks">It is not due before this time.</param>
/// <param name="Delay">Unless it is 0, it is not due before so many ticks after the journal's time.</param>
internal readonly record struct DueTime(long Ticks, long Delay)
{
    private static readonly DueTime OfJournal = new(Ticks: 0, Delay: 1);

    /// <param name="change">Schedules a reminder, with valid times.</param>
    /// <param name="store">Has this node's clock.</param>
    public static DueTime Of(ReminderChange change, ReminderStore store)
    {
        if (change.Due is { } due) return new(due.UtcTicks, Delay: 0);

        // An aggregate's handler computes a delay from its own Now, which may be ahead of this node's clock.
        var now = store.Now;
        if (change.HandlerTime > now) now = change.HandlerTime.Value;
        if (store.HasTestClock) return new((now + change.Delay).UtcTicks, Delay: 0);

        // A delay ends by the clocks of both this node and the leader, because either may be behind.
        var isOrdinaryReminder = change.HandlerTime is null && !MessageKeys.IsMessage(change.Key);
        if (change.Delay > TimeSpan.Zero || isOrdinaryReminder)
            return new((now + change.Delay).UtcTicks, Math.Max(change.Delay.Ticks, 1));

        // A claim uses the earlier of those clocks, so a message that must come at once uses it, too.
        return store.JournalClock.HasPassed(now) ? new(now.UtcTicks, Delay: 0) : OfJournal;
    }
}
