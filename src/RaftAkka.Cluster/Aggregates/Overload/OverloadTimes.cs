namespace RaftAkka.Cluster.Aggregates.Overload;

/// <summary>The two times that grow with the load, so that an overload causes no further work.</summary>
internal static class OverloadTimes
{
    /// <summary>How long a round may decide if nothing has had to wait.</summary>
    public static readonly TimeSpan ShortRound = TimeSpan.FromMilliseconds(50);

    private static readonly TimeSpan LongRound = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan QueueTimeMax = TimeSpan.FromSeconds(4);

    /// <summary>
    /// How much longer a call waits before it repeats its request. Otherwise a full queue would make each
    /// call send its request twice, and the attempts for a frozen instance would fill a send buffer.
    /// </summary>
    public static TimeSpan QueueTimeOf(RequestBudget calls) => calls.Share * QueueTimeMax;

    /// <summary>
    /// How long a round may decide. Slow handlers must not hold back the answers of those before them. But in
    /// an overload, the round's thread gets little of a core, and short rounds would only add writes. So a
    /// round may take half as long as its first command has waited, if that leaves time for the write.
    /// </summary>
    /// <param name="waited">How long the round's first command has waited.</param>
    /// <param name="left">The time until that command's deadline.</param>
    public static TimeSpan DecidingTimeOf(TimeSpan waited, TimeSpan left) =>
        new(Math.Clamp(Math.Min(waited.Ticks, left.Ticks) / 2, ShortRound.Ticks, LongRound.Ticks));
}
