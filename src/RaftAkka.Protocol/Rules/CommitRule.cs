namespace RaftAkka.Protocol.Rules;

/// <summary>The rules for advancing the commit index (§5.3, §5.4.2).</summary>
internal static class CommitRule
{
    /// <summary>The new commit index of a leader.</summary>
    /// <param name="log">The leader's log.</param>
    /// <param name="onMajority">The highest index that is durable on a majority.</param>
    /// <param name="committed">The current commit index.</param>
    /// <param name="currentTerm">The leader's term.</param>
    public static LogIndex Advance(LogTerms log, LogIndex onMajority, LogIndex committed, Term currentTerm)
    {
        ArgumentNullException.ThrowIfNull(log);
        if (onMajority <= committed) return committed;

        // §5.4.2, figure 8: an older term's entry can sit on a majority and still be overwritten. Only an entry
        // of our own term commits by counting; everything before it then commits too (Log Matching, §5.3).
        return log.TermAt(onMajority) == currentTerm ? onMajority : committed;
    }

    /// <summary>The new commit index of a follower.</summary>
    /// <param name="committed">The current commit index.</param>
    /// <param name="leaderCommit">The leader's commit index.</param>
    /// <param name="proven">
    /// The last index up to which the current message proves that the logs agree. Later entries of the
    /// follower may differ from the leader's, so the leader's commit index does not apply to them.
    /// </param>
    public static LogIndex Follow(LogIndex committed, LogIndex leaderCommit, LogIndex proven) =>
        LogIndex.Max(committed, LogIndex.Min(leaderCommit, proven));
}
