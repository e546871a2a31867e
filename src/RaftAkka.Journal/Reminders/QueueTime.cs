namespace RaftAkka.Persistence.Reminders;

/// <summary>The time of a command that claims or postpones reminders, in ticks.</summary>
/// <param name="OfNode">The time of its sender.</param>
/// <param name="OfLeader">Its time in the log, or the time that a test has set.</param>
internal readonly record struct QueueTime(long OfNode, long OfLeader)
{
    /// <summary>
    /// With the earlier clock, one that jumps ahead neither fires a reminder nor strands its retry.
    /// </summary>
    public long Now => Math.Min(OfNode, OfLeader);

    public static QueueTime Of(long node, long leader, bool ignoresLeaderClock) =>
        new(node, ignoresLeaderClock ? Math.Min(node, StoredReminder.TicksMax) : leader);

    public long After(long delay) => Math.Min(Now + delay, StoredReminder.TicksMax);
}
