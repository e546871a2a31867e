using System.ComponentModel;
using RaftAkka.Protocol.Membership;

namespace RaftAkka.Protocol.Rules;

/// <summary>The rules for reads that are not written to the log (dissertation §6.4).</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class ReadRule
{
    /// <summary>
    /// Whether the leader's commit index covers everything that was acknowledged in earlier terms. Before an
    /// entry of its own term is committed, the leader may not know which earlier entries are.
    /// </summary>
    /// <param name="log">The leader's log.</param>
    /// <param name="committed">The leader's commit index.</param>
    /// <param name="currentTerm">The leader's term.</param>
    public static bool KnowsCommitted(LogTerms log, LogIndex committed, Term currentTerm)
    {
        ArgumentNullException.ThrowIfNull(log);
        return log.TermAt(committed) == currentTerm;
    }

    /// <summary>
    /// Whether a majority, including the leader, has answered a round. Then there was no leader of a later
    /// term when the round began.
    /// </summary>
    /// <param name="members">The current configuration.</param>
    /// <param name="answered">Whether a voter has answered this round or a later one in this term.</param>
    public static bool Confirms(Configuration members, Func<ServerId, bool> answered)
    {
        ArgumentNullException.ThrowIfNull(members);
        return members.HasMajority(answered);
    }
}
