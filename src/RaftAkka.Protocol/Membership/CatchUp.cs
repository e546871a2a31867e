namespace RaftAkka.Protocol.Membership;

/// <summary>
/// Determines whether a learner has caught up (dissertation §4.2.1). The leader replicates in rounds. Each
/// round sends the entries that the leader had when the round began. While rounds take long, the leader's log
/// grows faster than the learner's. Once a round takes less than an election timeout, promoting the learner
/// delays commits by at most that long.
/// </summary>
/// <param name="last">The leader's last entry.</param>
/// <param name="now">The current time.</param>
/// <param name="electionTimeout">The minimum election timeout.</param>
internal sealed class CatchUp(LogIndex last, TimeSpan now, TimeSpan electionTimeout)
{
    private LogIndex _end = last;
    private TimeSpan _began = now;

    /// <summary>The number of the current round, starting with 1.</summary>
    public int Round { get; private set; } = 1;

    /// <summary>Whether the last complete round was short enough.</summary>
    public bool HasCaughtUp { get; private set; }

    /// <summary>Call when the learner has acknowledged the entries up to an index.</summary>
    /// <param name="matched">The index.</param>
    /// <param name="last">The leader's last entry, which ends the next round.</param>
    /// <param name="now">The current time.</param>
    public void OnMatched(LogIndex matched, LogIndex last, TimeSpan now) => OnMatched(matched, last, now, TimeSpan.Zero);

    // `allowance` is extra time that a round may take, because the voters are slow too.
    internal void OnMatched(LogIndex matched, LogIndex last, TimeSpan now, TimeSpan allowance)
    {
        if (matched < _end) return;

        HasCaughtUp = now - _began < electionTimeout + allowance;
        (_end, _began) = (last, now);
        Round++;
    }
}
