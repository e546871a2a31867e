using RaftAkka.Protocol;
using RaftAkka.Server.State;
using RaftAkka.Settings;

namespace RaftAkka.Server.StateMachine;

/// <summary>Decides when a server takes a snapshot, and how much of its log remains afterwards.</summary>
internal sealed class SnapshotPolicy(RaftNodeSettings settings)
{
    /// <summary>The time to wait after a failed snapshot.</summary>
    public static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(10);

    // Beyond this size, the log between two snapshots grows with them. Otherwise a large state would be written
    // many times for each byte of log (dissertation §5.1.2).
    private const double LargeSnapshotBytes = 512 * 1024 * 1024;

    // The snapshots after the start of the log, at least the kept ones and the one before them, the oldest first.
    private readonly List<(LogIndex Last, long LogBytes)> _taken = [];
    private readonly LogGrowth _growth = new();
    private LogIndex _newest;
    private TimeSpan _notBefore;
    private TimeSpan _wishesFrom;

    /// <summary>Whether a snapshot is in progress. Only one at a time.</summary>
    public bool IsTaking { get; private set; }

    public CheckpointRetention Retention { get; } = new();

    public DiskReserve Reserve { get; } = new(settings);

    /// <summary>The size of the entries that were applied after the newest snapshot.</summary>
    public long BytesSinceNewest => _growth.Total - _growth.AtNewest;

    /// <summary>Why the last snapshot failed; null if it did not.</summary>
    public string? Failure { get; set; }

    /// <summary>
    /// The log can be compacted up to this entry. The log after the oldest kept snapshot remains, so that a
    /// start from any kept snapshot is possible. More remains for slow followers, but nothing before the
    /// snapshot before the oldest one: the size of the log between two snapshots is limited, but the size of
    /// a number of entries is not.
    /// </summary>
    public LogIndex Base
    {
        get
        {
            if (_taken.Count == 0) return LogIndex.Zero;

            var oldest = _taken[Math.Max(0, _taken.Count - settings.SnapshotsKept)].Last;
            var beforeOldest = _taken.Count > settings.SnapshotsKept ? _taken[^(settings.SnapshotsKept + 1)].Last : LogIndex.Zero;
            var forFollowers = new LogIndex(_newest.Value - settings.SnapshotKeepEntries);
            return LogIndex.Max(beforeOldest, LogIndex.Min(oldest, forFollowers));
        }
    }

    /// <summary>
    /// The entry up to which the log can be compacted while followers need it. If snapshots are written faster
    /// than a follower receives one, it could otherwise never catch up: each time, the entries after its
    /// snapshot would be gone. The log remains for a follower until it is larger than a snapshot, because then
    /// a snapshot is less to send.
    /// </summary>
    /// <param name="current">The entry after which the log starts now.</param>
    /// <param name="needed">The entries after which followers need the log.</param>
    /// <param name="snapshotBytes">The size of the newest snapshot.</param>
    public LogIndex BaseFor(LogIndex current, IEnumerable<LogIndex> needed, long snapshotBytes)
    {
        var limit = _taken.Where(taken => _growth.Total - taken.LogBytes <= snapshotBytes)
            .Select(taken => taken.Last).FirstOrDefault(_newest);
        var @base = needed.Where(last => last >= current && last >= limit).Append(Base).Min();
        while (_taken.Count > settings.SnapshotsKept + 1 && _taken[1].Last <= @base) _taken.RemoveAt(0);
        return @base;
    }

    /// <summary>The size of the log since the last snapshot that does not include more than an entry.</summary>
    public long BytesAfter(LogIndex index) =>
        _growth.Total - _taken.Where(taken => taken.Last <= index).Select(taken => taken.LogBytes).LastOrDefault();

    /// <summary>Call when the server continues from a snapshot, after a start or from another server.</summary>
    public void StartFrom(LogIndex snapshot)
    {
        _taken.Clear();
        _taken.Add((snapshot, _growth.Total));
        _newest = snapshot;
        _growth.OnResumed();
    }

    public void OnApplied(long bytes) => _growth.OnApplied(bytes);

    /// <summary>Whether a snapshot of the applied state is due.</summary>
    /// <param name="applied">The last applied entry.</param>
    /// <param name="now">The monotonic time.</param>
    /// <param name="isWanted">Whether the machine asks for one. That counts once in <see cref="RetryAfter"/>.</param>
    /// <param name="snapshotBytes">The bytes that were written for the newest snapshot.</param>
    public bool IsDue(LogIndex applied, TimeSpan now, bool isWanted = false, long snapshotBytes = 0)
    {
        // An operator who has set a value relies on it, for the disk's space or the time of a start.
        var isDefault = settings is
        {
            SnapshotEveryEntries: RaftNodeSettings.DefaultSnapshotEveryEntries,
            SnapshotEveryBytes: RaftNodeSettings.DefaultSnapshotEveryBytes,
        };
        var stretch = isDefault ? Math.Max(1, snapshotBytes / LargeSnapshotBytes) : 1;
        return !IsTaking && applied > _newest && now >= _notBefore
            && (applied - _newest >= settings.SnapshotEveryEntries * stretch
                || _growth.InPeriod >= Math.Min(settings.SnapshotEveryBytes * stretch, Reserve.PeriodMax)
                || ((isWanted || Reserve.WantsCheckpoint(BytesSinceNewest)) && now >= _wishesFrom));
    }

    public void OnCapture(TimeSpan now = default)
    {
        (IsTaking, _wishesFrom) = (true, now + RetryAfter);
        _growth.OnRequested();
    }

    /// <param name="snapshot">Its last entry.</param>
    /// <param name="laterBytes">The size of the entries that were applied after it.</param>
    /// <returns>
    /// Whether this is the newest snapshot. A newer one may have arrived from another server meanwhile.
    /// </returns>
    public bool OnWritten(LogIndex snapshot, long laterBytes)
    {
        IsTaking = false;
        if (snapshot <= _newest) return false;

        _newest = snapshot;
        _growth.OnWritten(laterBytes);
        _taken.Add((snapshot, _growth.AtNewest));
        return true;
    }

    public void OnNotWritten(TimeSpan now) => (IsTaking, _notBefore) = (false, now + RetryAfter);
}
