using RaftAkka.Log;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Peers;

namespace RaftAkka.Server.Roles;

/// <summary>
/// Asks every voter for its vote in a new term (§5.2). The new term and its own vote are already being
/// written to disk.
/// </summary>
internal sealed class Candidate : Role
{
    private readonly Ballot _ballot;
    private readonly WriteTicket _ownVote;   // Must be durable before it counts, and before other servers are asked.
    private readonly TimeSpan _timeout;
    private readonly bool _isTransfer;

    /// <param name="context">The parts of the server.</param>
    /// <param name="isTransfer">
    /// Whether the leader requested the election and no longer relies on its lease.
    /// </param>
    public Candidate(RoleContext context, bool isTransfer) : base(context)
    {
        _ballot = new Ballot(Members.Current, Members.AwaitsBootstrap);
        _ownVote = State.HardStateWrite;
        _timeout = context.Elections.Timeouts.Draw();
        _isTransfer = isTransfer;
    }

    public override ServerRole Name => ServerRole.Candidate;

    public override void Begin()
    {
        Server.Metrics.ElectionStarted(_isTransfer);
        if (!_isTransfer) Server.Events.Campaigns();   // A transfer has a line of its own.
        Context.Frame.StartTimer(_timeout, new CampaignTimer(this));
        Context.Elections.RequestVotes(_ownVote, _isTransfer);
    }

    public override void Receive(object message)
    {
        switch (message)
        {
            case VoteReply reply: OnVoteReply(reply); break;
            case AppendEntries append: FollowAndHandle(append); break;   // Another candidate won this term.
            case CampaignTimer timer when timer.Role == this: OnTimer(); break;
            default: Context.Frame.ReceiveInEveryRole(message); break;
        }
    }

    public override void OnLogWritten()
    {
        if (!State.Ledger.IsDurable(_ownVote)) return;

        _ballot.Grant(Server.Id, State.Disk);
        if (_ballot.HasQuorum) BecomeLeader();
    }

    private void OnVoteReply(VoteReply reply)
    {
        Invariant.Holds(reply.Header.Term <= State.Term, "a newer term steps us down before any handler runs");

        if (reply.Header.Term < State.Term) return;   // A vote from an earlier election.
        if (!reply.Granted || !Identity.IsTrusted(reply.Header)) return;

        _ballot.Grant(reply.Header.Sender, reply.Header.Disk);
        if (_ballot.HasQuorum) BecomeLeader();
    }

    // The election has timed out. Start over with pre-votes.
    private void OnTimer()
    {
        CheckWaiting();
        if (Disk.IsImpaired) BecomeFollower(leader: null);   // Its own vote may not be durable.
        else BecomePreCandidate();
    }

    private void BecomeLeader() => Context.Frame.Enter(new Leader(Context, _ballot));

    private sealed record CampaignTimer(Role Role) : RoleTimer(Role);
}
