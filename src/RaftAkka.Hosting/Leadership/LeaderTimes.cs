namespace RaftAkka.Hosting.Leadership;

/// <summary>The times that keep two servers from running a leader service at once. All servers need the same.</summary>
/// <param name="Lease">
/// How long the service runs after the last moment at which a majority confirmed this server's leadership.
/// </param>
/// <param name="StopTimeout">How long the service may take to stop.</param>
internal sealed record LeaderTimes(TimeSpan Lease, TimeSpan StopTimeout)
{
    // The maximum difference between the rates of two monotonic clocks, far above that of a quartz.
    private const double Drift = 1.1;

    /// <summary>
    /// How long a new leader waits. A majority has elected it, and one of these servers is in every majority that confirmed the
    /// leader before. So the last confirmation began before this election, and the earlier leader's service has stopped at most
    /// a lease and a stop timeout after it.
    /// </summary>
    public TimeSpan StartDelay => (Lease + StopTimeout) * Drift;

    /// <summary>How often to confirm leadership: one confirmation may be lost, and another late.</summary>
    public TimeSpan RenewalInterval => Lease / 4;

    /// <summary>The time until a service that has failed runs again.</summary>
    public static TimeSpan RestartDelay { get; } = TimeSpan.FromSeconds(5);

    /// <summary>The stop timeout that an application has chosen, or the default.</summary>
    public static TimeSpan StopTimeoutOf(TimeSpan? stopTimeout)
    {
        var timeout = stopTimeout ?? TimeSpan.FromSeconds(2);
        ArgumentOutOfRangeException.ThrowIfLessThan(timeout, TimeSpan.Zero, nameof(stopTimeout));
        return timeout;
    }
}
