using Akka.Actor;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Server.Membership;
using RaftAkka.Server.State;

namespace RaftAkka.Server.Leadership;

/// <summary>Why a change of members would cost the quorum.</summary>
/// <param name="Facts">The reason, for the operator.</param>
/// <param name="MayEndSoon">Whether only acknowledgements are missing that may be on their way.</param>
internal sealed record QuorumLoss(string Facts, bool MayEndSoon);

/// <summary>
/// Checks that the leader can count on a majority of the voters that a change leaves. A configuration takes
/// effect once it is appended. Without that majority, nothing would commit any more, not even a change that
/// undoes this one.
/// </summary>
internal sealed class QuorumGuard(ServerContext server, Members members, VoterReadiness readiness)
{
    // A client repeats a refused request. Its commit index stays, or a slow voter would never reach it.
    private Question? _open;

    /// <returns>Null if the quorum remains.</returns>
    public QuorumLoss? Check(Configuration next, ChangeMembership request, IActorRef from)
    {
        if (!next.IsJoint) return null;
        if (MissingFromMajority(next, readiness.MayCount) is { } lost)
            return new QuorumLoss(
                "the cluster would lose its quorum, because these voters do not answer the leader, or store "
                + $"nothing: {lost}. First start or repair them, or remove those that are gone for good",
                MayEndSoon: false);

        if (_open is null || !from.Equals(_open.From) || !request.Changes.SequenceEqual(_open.Changes))
            _open = new Question(from, request.Changes, server.State.CommitIndex, server.Now);

        var committed = _open.Committed;
        if (MissingFromMajority(next, id => readiness.Counts(id, committed)) is { } behind)
            return new QuorumLoss(
                "the cluster would lose its quorum, because these voters have not stored the committed "
                + $"entries: {behind}. Try again when 'raftakka status' shows that they have caught up, or "
                + "remove them first",
                MayEndSoon: server.Now - _open.Since < readiness.AnswerTimeout);

        _open = null;
        return null;
    }

    /// <returns>The voters that fail a test; null if the others are a majority.</returns>
    private string? MissingFromMajority(Configuration next, Func<ServerId, bool> passes)
    {
        // A silent member that gets another address may answer there.
        var missing = next.Members
            .Where(member => member.IsVoter && !passes(member.Id))
            .Where(member => member.Address == members.Current.Find(member.Id)?.Address
                || readiness.Answers(member.Id))
            .Select(member => member.Id).ToList();
        return next.LeaveJoint().HasMajority(id => !missing.Contains(id)) ? null : string.Join(", ", missing);
    }

    private sealed record Question(
        IActorRef From, IReadOnlyList<MemberChange> Changes, LogIndex Committed, TimeSpan Since);
}
