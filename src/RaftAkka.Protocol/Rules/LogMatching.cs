using RaftAkka.Protocol.Entries;
using RaftAkka.Protocol.Messages.Peers;

namespace RaftAkka.Protocol.Rules;

/// <summary>
/// Matches a leader's entries with a follower's log (§5.3, steps 2 to 4 of the receiver in figure 2).
/// </summary>
internal static class LogMatching
{
    /// <summary>Compares a leader's entries with the follower's log.</summary>
    public static LogMatch Compare(LogTerms log, EntryId previous, LogSlice entries)
    {
        ArgumentNullException.ThrowIfNull(log);
        ArgumentNullException.ThrowIfNull(entries);

        // Entries up to the base are committed, so every leader has them (Leader Completeness, §5.4). They
        // match although their terms are no longer known, and can be acknowledged at once.
        if (previous.Index < log.Base.Index)
        {
            var known = (int)long.Min(entries.Count, log.Base.Index - previous.Index);
            if (known == entries.Count) return new LogMatch.Known(log.Base.Index);
            (previous, entries) = (entries[known - 1].Id, entries.From(known));
        }

        if (!log.Holds(previous)) return new LogMatch.Gap(ConflictAt(log, previous.Index));

        // Only from the first entry that differs: existing entries may already be acknowledged, and a late
        // message must not truncate the entries of a newer one.
        for (var i = 0; i < entries.Count; i++)
            if (!log.Holds(entries[i].Id)) return new LogMatch.NewEntries(entries.From(i));

        return new LogMatch.Known(previous.Index + entries.Count);
    }

    /// <summary>
    /// The next index to send after a rejection. It skips a whole term at a time (the end of §5.3): it is the
    /// index after the leader's last entry that may be in the follower's log. Before the conflict, the
    /// follower has no term later than the conflicting one.
    /// </summary>
    /// <param name="log">The leader's log.</param>
    /// <param name="conflict">The <see cref="AppendRejected.Conflict"/> in the follower's answer.</param>
    /// <returns>
    /// The next index to send. If it is not after the base of <paramref name="log"/>, the leader no longer
    /// has the missing entries, and must send a snapshot.
    /// </returns>
    public static LogIndex NextAfter(LogTerms log, EntryId conflict)
    {
        ArgumentNullException.ThrowIfNull(log);

        // The follower's log is shorter, so continue at its end.
        if (conflict.Term == Term.Zero) return LogIndex.Min(conflict.Index, log.Last.Index.Next);

        // Up to the conflict, the follower has no later term, so it can only have the leader's entries up to
        // `common`: possibly all of the conflicting term, but none of an earlier term at an index where the
        // follower has the conflicting one.
        var common = log.LastOfTermAtMost(conflict.Term);
        return common.Term == conflict.Term
            ? common.Index.Next
            : LogIndex.Min(conflict.Index, common.Index.Next);
    }

    private static EntryId ConflictAt(LogTerms log, LogIndex index) =>
        index > log.Last.Index || index <= log.Base.Index ? new EntryId(Term.Zero, log.Last.Index.Next) : log.RunAt(index);
}

/// <summary>What <see cref="LogMatching.Compare"/> found.</summary>
internal abstract record LogMatch
{
    private LogMatch()
    {
    }

    /// <summary>The follower does not have the entry before the sent ones.</summary>
    /// <param name="Conflict">The conflict to report: see <see cref="AppendRejected.Conflict"/>.</param>
    public sealed record Gap(EntryId Conflict) : LogMatch;

    /// <summary>The follower already has all entries.</summary>
    /// <param name="Through">The last index that is known to agree.</param>
    public sealed record Known(LogIndex Through) : LogMatch;

    /// <summary>Some entries are new. They replace the existing entries from the first new index on.</summary>
    /// <param name="Entries">The entries to append.</param>
    public sealed record NewEntries(LogSlice Entries) : LogMatch;
}
