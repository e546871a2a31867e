using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Queries;
using RaftAkka.Telemetry;

namespace RaftAkka.Persistence.Purging;

/// <summary>Decides when one server starts, retries and reports a purge. Thread-safe.</summary>
/// <param name="within">The setting <c>purge-within</c>.</param>
/// <param name="clock">The server's clock.</param>
internal sealed class PurgeSchedule(TimeSpan within, TimeProvider clock)
{
    private readonly Lock _lock = new();
    private long? _began;

    // Below feature level 7, the journal stores neither an erase's time nor a purge. This server then
    // remembers what it has purged, and when it first learned of further erases.
    private Unpurged? _purged;
    private long? _knownSince;

    /// <summary>
    /// How often the leader checks whether a purge is due. A new leader also waits this long first, so that a
    /// purge does not slow a failover.
    /// </summary>
    public TimeSpan LookInterval { get; } = Share(within, 20, TimeSpan.FromMinutes(1));

    public TimeSpan RetryInterval { get; } = Share(within, 20, TimeSpan.FromHours(1));

    /// <summary>How long a purge waits for views and messages before it moves on to the servers.</summary>
    public TimeSpan Patience { get; } = Share(within, 4, TimeSpan.FromMinutes(10));

    /// <summary>False once the last purge started so long ago that later erasures need a new purge.</summary>
    public bool MayRetry
    {
        get
        {
            lock (_lock) return _began is { } began && clock.GetElapsedTime(began) < within / 2;
        }
    }

    /// <summary>Whether a purge is due. If so, the caller has to run it.</summary>
    public bool TryBegin(Unpurged waiting)
    {
        lock (_lock)
        {
            // If the erases' age is unknown, purge soon, because each restart would reset the wait.
            var isOld = waiting.Revision == 0 && _purged is null;
            var wait = isOld ? Share(within, 2, TimeSpan.FromHours(1)) : within / 2;

            // Use the absolute age, so that a former leader whose clock was far ahead cannot delay the purge.
            if (AgeOf(waiting) is not { } age || age.Duration() < wait || MayRetry) return false;

            _began = clock.GetTimestamp();
            return true;
        }
    }

    /// <param name="waiting">The erases that were waiting when the purge started.</param>
    public void OnPurged(Unpurged waiting)
    {
        lock (_lock) (_purged, _knownSince) = (waiting, null);
    }

    public void OnInterrupted()
    {
        lock (_lock) _began = null;
    }

    /// <summary>The text for the server's health; null if no purge is overdue.</summary>
    public string? ExplainDelay(Unpurged? waiting, bool isLeader)
    {
        // Below feature level 7 nothing records a purge, so a follower never learns that the leader has run
        // one.
        if (waiting is null || (waiting.Revision == 0 && !isLeader)) return null;

        lock (_lock)
            return AgeOf(waiting) is { } age && age > within
                ? $"A purge is overdue: data that was erased {JournalFindings.Age(age.Ticks)} ago may still "
                    + "be on a disk. The leader retries, and its log names each server, view, projection or "
                    + $"message that has the data, with its command (event {(int)LogId.PurgeIncomplete}). "
                    + "'raftakka-journal purge' names them too."
                : null;
    }

    private static TimeSpan Share(TimeSpan time, int parts, TimeSpan max) =>
        time / parts < max ? time / parts : max;

    private TimeSpan? AgeOf(Unpurged waiting) =>
        waiting.Revision > 0 ? TimeSpan.FromTicks(clock.GetUtcNow().UtcTicks - waiting.Since)
        : ReferenceEquals(waiting, _purged) ? null
        : clock.GetElapsedTime(_knownSince ??= clock.GetTimestamp());
}
