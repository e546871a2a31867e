namespace RaftAkka.Cluster.Aggregates.Deciding;

/// <summary>
/// Counts the aggregates of one class that messages have woken at this instance, and that are not loaded yet.
/// Claims can be faster than loads, and each waiting aggregate takes a few kilobytes. Thread-safe.
/// </summary>
internal sealed class LoadBacklog
{
    public const int PausesClaimsAt = 5_000;

    /// <summary>Other instances keep claiming, because they only see their own backlog.</summary>
    public const int DropsNoticesAt = 3 * PausesClaimsAt;

    private int _count;

    public bool PausesClaims => Volatile.Read(ref _count) >= PausesClaimsAt;

    /// <summary>The message of a dropped notice comes again after its back-off.</summary>
    public bool DropsNotices => Volatile.Read(ref _count) >= DropsNoticesAt;

    public void OnLoadBegun() => Interlocked.Increment(ref _count);

    public void OnLoadEnded() => Interlocked.Decrement(ref _count);
}
