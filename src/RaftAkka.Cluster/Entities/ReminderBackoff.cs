using RaftAkka.Cluster.Reminders;

namespace RaftAkka.Cluster.Entities;

/// <summary>
/// Keeps a failed reminder from running again before its time. Each delivery of a sender's later messages
/// leads to that sender's oldest one, and a slow handler finds its own next attempts waiting.
/// </summary>
/// <param name="now">A monotonic clock.</param>
/// <param name="minBackoff">The journal's first back-off.</param>
internal sealed class ReminderBackoff(Func<TimeSpan> now, TimeSpan minBackoff)
{
    private readonly Dictionary<string, Run> _lastRuns = new(StringComparer.Ordinal);

    /// <param name="next">The reminder to handle, as the journal has it now.</param>
    /// <param name="arrived">The same, or a later message of its sender.</param>
    public bool MayRun(Reminder next, Reminder arrived)
    {
        if (!_lastRuns.TryGetValue(Inbox.PrefixOf(next), out var last) || last.Id != next.Id) return true;

        var isDue = arrived.Id == next.Id || next.Attempts > last.Attempts;
        if (isDue && now() >= last.PauseEnd) return true;

        last.Blocked = LaterOf(last.Blocked, arrived);
        return false;
    }

    /// <summary>Call it when a handler has ended. It counts as failed until <c>Unblock</c>.</summary>
    public void OnRun(Reminder next, Reminder arrived, TimeSpan duration)
    {
        // A longer pause after a quick failure would miss the journal's next attempt.
        var pause = duration < minBackoff ? duration : minBackoff;
        var blocked = Unblock(arrived);
        _lastRuns[Inbox.PrefixOf(next)] = new Run(next.Id, next.Attempts, now() + pause, blocked);
    }

    /// <returns>The last message of that sender that has arrived in the meantime, or this one.</returns>
    public Reminder Unblock(Reminder arrived) =>
        _lastRuns.Remove(Inbox.PrefixOf(arrived), out var last) ? LaterOf(last.Blocked, arrived) : arrived;

    /// <summary>Call it for a reminder that the journal does not have.</summary>
    public void OnGone(Reminder reminder)
    {
        if (_lastRuns.GetValueOrDefault(Inbox.PrefixOf(reminder))?.Id == reminder.Id) Unblock(reminder);
    }

    /// <summary>Whether this reminder, or an earlier message of its sender, has failed.</summary>
    public bool HasFailed(Reminder reminder) => _lastRuns.ContainsKey(Inbox.PrefixOf(reminder));

    private static Reminder LaterOf(Reminder one, Reminder other) =>
        string.CompareOrdinal(one.Key, other.Key) > 0 ? one : other;

    private sealed record Run(Guid Id, int Attempts, TimeSpan PauseEnd, Reminder Blocked)
    {
        public Reminder Blocked { get; set; } = Blocked;
    }
}
