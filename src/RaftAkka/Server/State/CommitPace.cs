using RaftAkka.Protocol;

namespace RaftAkka.Server.State;

/// <summary>
/// How long a leader's majority needs for a round trip and a sync. The leader adds this to its timeouts, so
/// that they suit a slow cluster without tuning. It measures one append at a time.
/// </summary>
/// <remarks>Leases never use it: their duration is a promise, which only the settings decide.</remarks>
/// <param name="commitMax">The longest commit that counts, which limits the timeouts.</param>
internal sealed class CommitPace(TimeSpan commitMax)
{
    private readonly RecentDurations _commits = new();
    private (LogIndex Last, TimeSpan Since)? _measured;

    // The last uncommitted entry, and the time since which entries have waited without any commit.
    private (LogIndex Last, TimeSpan Since)? _waiting;

    /// <summary>The time to add to a timeout: twice that of a usual commit.</summary>
    public TimeSpan Allowance => 2 * (_commits.Median < commitMax ? _commits.Median : commitMax);

    /// <summary>Call with the time in which a majority has voted, which is the first estimate.</summary>
    public void OnElected(TimeSpan duration)
    {
        _commits.Reset(duration);
        _measured = null;
        _waiting = null;
    }

    /// <summary>How long a leader has committed nothing although entries wait; zero if none does.</summary>
    public TimeSpan TimeWithoutCommit(TimeSpan now) => now - (_waiting?.Since ?? now);

    public void OnAppended(LogIndex last, TimeSpan now)
    {
        _measured ??= (last, now);
        _waiting = (last, _waiting?.Since ?? now);
    }

    public void OnCommitted(LogIndex through, TimeSpan now)
    {
        _waiting = _waiting is { } waiting && through < waiting.Last ? (waiting.Last, now) : null;
        if (_measured is not var (last, since) || through < last) return;

        _commits.Add(now - since);
        _measured = null;
    }
}
