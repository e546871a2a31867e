using RaftAkka.KeyValue.Data;

namespace RaftAkka.KeyValue.Storage;

/// <summary>
/// The leases and their deadlines. Only ticks in the log move its clock. That clock can be far behind when a renewal arrives, so
/// the time to live starts with the first tick after the renewal: the leader measured that tick after the client had sent the renewal.
/// </summary>
internal sealed class LeaseTable
{
    // The time since a leader's last tick is lost with the leader. Ticks before the deadline keep that loss small.
    private const int TicksPerRemainingTime = 20;
    private static readonly TimeSpan TickIntervalMin = TimeSpan.FromMilliseconds(100);

    private readonly Dictionary<long, StoredLease> _leases = new(RandomizedHash.Instance);
    private readonly SortedSet<long> _ids = [];

    // Each lease is in one of these two.
    private readonly LeaseDeadlines _running = new();
    private readonly HashSet<StoredLease> _renewed = [];

    // Starts again with each restore, so only differences may reach a result or a snapshot.
    private TimeSpan _now;

    // At least so much of this server's own time has passed since the last tick. Only queries may depend on it.
    private TimeSpan? _sinceTick;

    public int Count => _leases.Count;

    /// <summary>How long after the last tick the next one is needed; null without leases.</summary>
    public TimeSpan? NextTick
    {
        get
        {
            if (_leases.Count == 0) return null;
            if (_renewed.Count > 0 || _running.Earliest < _now) return TimeSpan.Zero;

            var remaining = _running.Earliest!.Value - _now;
            return new TimeSpan(Math.Min(remaining.Ticks, Math.Max(remaining.Ticks / TicksPerRemainingTime, TickIntervalMin.Ticks)));
        }
    }

    /// <summary>The lease whose deadline passed first; null if none has passed.</summary>
    public StoredLease? Overdue => _running.Earliest < _now ? _running.First() : null;

    public StoredLease? Find(LeaseId id) => _leases.GetValueOrDefault(id.Value);

    /// <summary>The leases after an id, or all without one, sorted by their ids.</summary>
    public IEnumerable<StoredLease> After(LeaseId after) =>
        (after.IsNone ? _ids : _ids.GetViewBetween(after.Value, long.MaxValue)).Where(id => id != after.Value).Select(id => _leases[id]);

    public LeaseInfo InfoOf(StoredLease lease)
    {
        var now = _now + (_sinceTick ?? TimeSpan.Zero);
        return new(
            lease.Id, lease.TimeToLive, lease.Deadline < now ? TimeSpan.Zero : (lease.Deadline - now) ?? lease.TimeToLive, lease.KeyCount);
    }

    /// <summary>Lets queries see the time pass between two ticks. The first interval may have begun before the tick.</summary>
    public void Sweep(TimeSpan elapsed) => _sinceTick = (_sinceTick + elapsed) ?? TimeSpan.Zero;

    /// <summary>Adds a lease with an unused id. Without a remaining time, the next tick starts its time to live.</summary>
    public void Add(StoredLease lease, TimeSpan? remaining = null)
    {
        _leases.Add(lease.Id.Value, lease);
        _ids.Add(lease.Id.Value);
        if (remaining is { } time) _running.Start(lease, _now + time);
        else _renewed.Add(lease);
    }

    public void Renew(StoredLease lease)
    {
        _running.Stop(lease);
        _renewed.Add(lease);
    }

    public void Remove(StoredLease lease)
    {
        _running.Stop(lease);
        _renewed.Remove(lease);
        _ids.Remove(lease.Id.Value);
        _leases.Remove(lease.Id.Value);
    }

    /// <summary>Moves a key between two leases, each of which may be none.</summary>
    public void Move(byte[] key, LeaseId from, LeaseId to)
    {
        Find(from)?.Detach(key);
        Find(to)?.Attach(key);
    }

    /// <summary>Advances the clock, and starts the time of the leases that were granted or renewed since the last tick.</summary>
    public void Tick(TimeSpan elapsed)
    {
        (_now, _sinceTick) = (_now + elapsed, null);
        foreach (var lease in _renewed) _running.Start(lease, _now + lease.TimeToLive);
        _renewed.Clear();
    }

    /// <summary>Copies the deadlines, in any order. Sharing them instead would make every renewal copy a path of a tree.</summary>
    public CapturedLease[] Capture()
    {
        var (captured, next) = (new CapturedLease[Count], 0);
        foreach (var lease in _leases.Values) captured[next++] = new CapturedLease(lease, lease.Deadline - _now);
        return captured;
    }
}
