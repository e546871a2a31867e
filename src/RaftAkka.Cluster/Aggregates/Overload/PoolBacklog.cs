using RaftAkka.Dispatch;

namespace RaftAkka.Cluster.Aggregates.Overload;

/// <summary>
/// Tells whether .NET's pool works, but has a long queue, as in a flood of requests. A pool that completes
/// nothing has no backlog: it is starved. One caller at a time.
/// </summary>
/// <param name="clock">The monotonic time.</param>
/// <param name="completed">Counts the work items that the pool has completed.</param>
internal sealed class PoolBacklog(TimeProvider clock, Func<long> completed) : IPoolBacklog
{
    /// <summary>A heartbeat and its answer can wait this long several times, and cause no election.</summary>
    public static readonly TimeSpan WaitMax = TimeSpan.FromMilliseconds(40);

    /// <summary>A backlog counts for this long after its last sign.</summary>
    public static readonly TimeSpan Memory = TimeSpan.FromSeconds(1);

    private TimeSpan _end = TimeSpan.MinValue;
    private TimeSpan _nextCount = TimeSpan.MinValue;
    private long _completed;

    public TimeSpan Now => clock.GetElapsedTime(0);

    public bool Exists => Now < _end;

    public void OnWait(TimeSpan since)
    {
        // The count visits each thread of the pool, so it is not read for each item.
        var now = Now;
        if (now - since < WaitMax || now < _nextCount) return;

        var count = completed();
        if (count != _completed) _end = now + Memory;
        (_completed, _nextCount) = (count, now + WaitMax);
    }
}
