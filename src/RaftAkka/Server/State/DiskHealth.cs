using RaftAkka.Protocol.Messages.Clients;

namespace RaftAkka.Server.State;

/// <summary>
/// The health of the server's own disk. A disk is full from the log's report until it has space again. It is
/// stalled while its oldest write takes longer than an election timeout. It is slow while it is stalled, or
/// while its syncs usually take a fifth of that time.
/// </summary>
/// <param name="timeout">The maximum duration of a write on a healthy disk.</param>
internal sealed class DiskHealth(TimeSpan timeout)
{
    // The minimum time between log lines about a slow disk.
    private static readonly TimeSpan BetweenReports = TimeSpan.FromMinutes(1);

    // An idle disk may have recovered unnoticed.
    private static readonly TimeSpan SyncsCountFor = TimeSpan.FromMinutes(1);

    private readonly RecentDurations _syncs = new();
    private TimeSpan _lastSync;
    private TimeSpan _reported = TimeSpan.MinValue;
    private bool _isReported;

    /// <summary>The log's message about the full disk; null if there is space.</summary>
    public string? Full { get; private set; }

    /// <summary>The state of the disk.</summary>
    /// <param name="oldestPending">The time of the oldest write that is not durable; null if there is none.</param>
    /// <param name="now">The current time.</param>
    public DiskState StateAt(TimeSpan? oldestPending, TimeSpan now)
    {
        if (Full is not null) return DiskState.Full;
        return IsStalledAt(oldestPending, now) || UsualSyncAt(now) >= timeout / 5 ? DiskState.Slow : DiskState.Healthy;
    }

    public bool IsStalledAt(TimeSpan? oldestPending, TimeSpan now) => now - oldestPending >= timeout;

    /// <summary>The usual duration of the recent syncs; zero if there were none.</summary>
    public TimeSpan UsualSyncAt(TimeSpan now) => now - _lastSync < SyncsCountFor ? _syncs.Median : TimeSpan.Zero;

    /// <summary>Call when writes are durable. The time in which they waited for the sync before does not count.</summary>
    /// <param name="submitted">The time of the oldest of them.</param>
    /// <param name="now">The current time.</param>
    public void OnSynced(TimeSpan submitted, TimeSpan now)
    {
        _syncs.Add(now - (submitted > _lastSync ? submitted : _lastSync));
        _lastSync = now;
    }

    /// <summary>Call when the log has no space.</summary>
    /// <returns>Whether this is new information.</returns>
    public bool OnFull(string facts)
    {
        var isNews = Full is null;
        Full = facts;
        return isNews;
    }

    /// <summary>Call when the log has space again.</summary>
    /// <returns>Whether this is new information.</returns>
    public bool OnSpace()
    {
        var isNews = Full is not null;
        Full = null;
        return isNews;
    }

    /// <summary>Whether to log that the disk is slow (true) or fast again (false); null for neither.</summary>
    public bool? ReportSlow(DiskState state, TimeSpan now)
    {
        var isSlow = state == DiskState.Slow;
        if (isSlow == _isReported) return null;
        if (isSlow && _reported > TimeSpan.MinValue && now - _reported < BetweenReports) return null;

        _isReported = isSlow;
        if (isSlow) _reported = now;
        return isSlow;
    }
}
