namespace RaftAkka.KeyValue;

/// <summary>The client's intervals and time limits for a lease, by its time to live.</summary>
internal static class LeaseTimes
{
    public static TimeSpan RenewalInterval(TimeSpan timeToLive) => timeToLive / 3;

    public static TimeSpan RetryDelay(TimeSpan timeToLive) => Min(timeToLive / 20, TimeSpan.FromSeconds(5));

    public static TimeSpan RenewalTimeout(TimeSpan timeToLive) => Min(timeToLive, TimeSpan.FromMinutes(1));

    public static TimeSpan RevokeTimeout(TimeSpan timeToLive) => Min(timeToLive, TimeSpan.FromSeconds(5));

    /// <summary>A delay that a timer supports: at least a millisecond, and at most a day.</summary>
    public static TimeSpan ForTimer(TimeSpan delay) => new(Math.Clamp(delay.Ticks, TimeSpan.TicksPerMillisecond, TimeSpan.TicksPerDay));

    private static TimeSpan Min(TimeSpan a, TimeSpan b) => a < b ? a : b;
}
