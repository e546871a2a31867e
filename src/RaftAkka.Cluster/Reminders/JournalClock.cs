namespace RaftAkka.Cluster.Reminders;

/// <summary>Knows the time of the journal's leader from this node's claims. Thread-safe.</summary>
/// <param name="clock">
/// Only its monotonic time is used, so a jump of this node's clock changes nothing.
/// </param>
internal sealed class JournalClock(TimeProvider clock)
{
    private long _ticksAtZero = long.MinValue;

    /// <summary>Call it with the leader's time in the reply to a claim.</summary>
    public void OnLeaderTime(long ticks) =>
        Volatile.Write(ref _ticksAtZero, ticks - clock.GetElapsedTime(0).Ticks);

    /// <summary>The leader's time in ticks; null before the first claim.</summary>
    public long? Ticks => Volatile.Read(ref _ticksAtZero) is not long.MinValue and var atZero
        ? atZero + clock.GetElapsedTime(0).Ticks
        : null;

    /// <summary>
    /// Whether the leader's clock is known to have passed a time. False before the first claim.
    /// </summary>
    public bool HasPassed(DateTimeOffset time) => Ticks > time.UtcTicks;
}
