using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Messages.Clients;

namespace RaftAkka.Protocol.Rules;

/// <summary>The rules for reads that are not written to the log (dissertation §6.4).</summary>
internal static class ReadRule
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

    /// <summary>
    /// Whether a follower's request for a read index needs no heartbeat round. The follower sent the request
    /// after its reads began, and the leader received it later still. If both were in the leader's term then,
    /// and the two are a majority, no leader of a later term had been elected when those reads began.
    /// Deviation: in the dissertation, the leader runs a round for each request.
    /// </summary>
    /// <remarks>
    /// The request may be late or a duplicate, so it proves nothing for any other read, and grants no lease.
    /// A follower with a doubtful log counts, because it has kept its term: see <see cref="DoubtRule"/>.
    /// </remarks>
    /// <param name="members">The leader's current configuration.</param>
    /// <param name="request">The request.</param>
    internal static bool ConfirmsRequest(Configuration members, ReadRequestFacts request) =>
        request is { KnowsCommitted: true, IsFromKnownDisk: true }
        && request.FollowerTerm == request.LeaderTerm
        && Confirms(members, voter => voter == request.Leader || voter == request.Follower);

    /// <summary>
    /// Whether a client may accept an answer that a leader has given without a round, after a commit in its
    /// term. The client asked the leader and the witnesses after its reads began. If a majority was in the
    /// leader's term when each of them answered, no later leader had been elected when those reads began.
    /// Deviation: in the dissertation, the leader asks the followers itself, which takes two more hops.
    /// </summary>
    /// <param name="quorum">The voters and the term that the leader sent with its answer.</param>
    /// <param name="replies">The witnesses' replies for the same attempt.</param>
    internal static bool ConfirmsAnswer(ReadQuorum quorum, List<TermReply> replies) =>
        quorum.HasMajority(voter => voter == quorum.Leader || HasWitnessed(voter, quorum, replies));

    /// <summary>Whether a reply counts. With another disk, a voter may have forgotten a later term.</summary>
    internal static bool Counts(ReadQuorum quorum, TermReply reply) =>
        reply.Term == quorum.Term && quorum.Contains(reply.Server, reply.Disk);

    private static bool HasWitnessed(ServerId voter, ReadQuorum quorum, List<TermReply> replies)
    {
        foreach (var reply in replies)
            if (reply.Server == voter && Counts(quorum, reply)) return true;
        return false;
    }
}

/// <summary>What a leader knows when it gets a follower's request for a read index.</summary>
/// <param name="Leader">The leader.</param>
/// <param name="LeaderTerm">Its term.</param>
/// <param name="KnowsCommitted">Whether it has committed an entry of that term.</param>
/// <param name="Follower">The sender of the request.</param>
/// <param name="FollowerTerm">The term in the request.</param>
/// <param name="IsFromKnownDisk">
/// Whether the configuration has the sender's disk. With another disk, it may have forgotten a later term.
/// </param>
internal readonly record struct ReadRequestFacts(
    ServerId Leader, Term LeaderTerm, bool KnowsCommitted, ServerId Follower, Term FollowerTerm,
    bool IsFromKnownDisk);
