using RaftAkka.Protocol.Membership;

namespace RaftAkka.Protocol.Rules;

/// <summary>
/// The rules for a doubtful server, which has truncated its log after a crash. It knows its term and vote,
/// but may have lost acknowledged entries of any term up to that one, which is called its doubt. So its last
/// entry no longer shows what a candidate must have (§5.4.1). Deviation: the paper assumes stable storage.
/// </summary>
/// <remarks>
/// These rules do not cover one case. If the truncated part includes a change of voters, and the server was
/// the only voter before it, entries that only the new voters have can be lost.
/// </remarks>
internal static class DoubtRule
{
    /// <summary>
    /// Whether a candidate's log is at least as up to date as any log that a voter may have lost.
    /// </summary>
    /// <param name="doubt">The voter's doubt; 0 if it has none.</param>
    /// <param name="last">The candidate's last entry.</param>
    /// <param name="led">
    /// The last term that the candidate has led since it started, so it has all of that term's entries.
    /// </param>
    public static bool Covers(Term doubt, EntryId last, Term led = default) =>
        last.Term > doubt || (last.Term == doubt && led == doubt) || doubt == Term.Zero;

    /// <summary>
    /// Whether the votes elect a candidate. They must be a majority, and every majority that may have
    /// committed an entry must include a voter for which <c>isSure</c> holds. The votes of all voters also
    /// suffice, because then no more up-to-date log exists.
    /// </summary>
    /// <param name="members">The candidate's configuration.</param>
    /// <param name="votes">Whether a server votes for the candidate.</param>
    /// <param name="isSure">Whether it votes for the candidate, and the candidate covers its doubt.</param>
    public static bool Elects(
        Configuration members, Func<ServerId, bool> votes, Func<ServerId, bool> isSure) =>
        members.HasMajority(votes)
        && members.VoterSets.All(set => set.Voters.All(votes) || !set.HasMajority(voter => !isSure(voter)));

    /// <summary>
    /// Whether a follower stops being doubtful, because a leader has replaced all it may have lost.
    /// </summary>
    /// <param name="doubt">The follower's doubt.</param>
    /// <param name="matched">An entry that an append proves to be the leader's.</param>
    /// <param name="leaderLast">The leader's last entry at some time after the crash, if known.</param>
    public static bool IsUpToDate(Term doubt, EntryId matched, EntryId? leaderLast) =>
        matched.Term > doubt || matched >= leaderLast;
}
