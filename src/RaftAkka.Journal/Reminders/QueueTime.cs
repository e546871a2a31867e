namespace RaftAkka.Persistence.Reminders;

/// <summary>The time of a command that claims or postpones reminders, in ticks.</summary>
/// <param name="OfNode">The time on the sender's clock.</param>
/// <param name="OfLeader">The command's time in the log, or the time that a test has set.</param>
internal readonly record struct QueueTime(long OfNode, long OfLeader)
{
    /// <summary>
    /// Uses the earlier clock, so that a clock that jumps ahead neither fires a reminder early nor schedules
    /// its retry far in the future.
    /// </summary>
    public long Now => Math.Min(OfNode, OfLeader);

    public static QueueTime Of(long node, long leader, bool ignoresLeaderClock) =>
        new(node, ignoresLeaderClock ? Math.Min(node, StoredReminder.TicksMax) : leader);

    public long After(long delay) => Math.Min(Now + delay, StoredReminder.TicksMax);
}
