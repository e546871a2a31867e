namespace RaftAkka.Protocol.Rules;

/// <summary>The rules for granting votes (§5.2, §5.4.1).</summary>
internal static class VoteRule
{
    /// <summary>Whether a server votes for a candidate in its current term.</summary>
    /// <param name="state">The server's current term and vote.</param>
    /// <param name="last">The server's last entry.</param>
    /// <param name="candidate">The candidate.</param>
    /// <param name="term">The term that the candidate campaigns for.</param>
    /// <param name="candidateLast">The candidate's last entry.</param>
    public static bool Grants(HardState state, EntryId last, ServerId candidate, Term term, EntryId candidateLast) =>
        term == state.Term
        && (state.Vote is null || state.Vote == candidate)   // One vote per term. A repeated request gets it again.
        && candidateLast >= last;                            // §5.4.1: a candidate without a committed entry cannot win.

    /// <summary>
    /// Whether a server that hears no leader would vote for a pre-candidate in a later term (dissertation
    /// §9.6).
    /// </summary>
    /// <param name="currentTerm">The server's current term.</param>
    /// <param name="last">The server's last entry.</param>
    /// <param name="proposed">The proposed term.</param>
    /// <param name="askerLast">The pre-candidate's last entry.</param>
    public static bool WouldGrant(Term currentTerm, EntryId last, Term proposed, EntryId askerLast) =>
        proposed > currentTerm && askerLast >= last;
}
