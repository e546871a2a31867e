using RaftAkka.Log;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Clients;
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
    private readonly bool _isTransfer;

    /// <param name="context">The parts of the server.</param>
    /// <param name="isTransfer">
    /// Whether the leader requested the election and no longer relies on its lease.
    /// </param>
    public Candidate(RoleContext context, bool isTransfer) : base(context)
    {
        _ballot = context.Doubt.NewBallot();
        _ownVote = State.HardStateWrite;
        _isTransfer = isTransfer;
    }

    public override ServerRole Name => ServerRole.Candidate;

    public override void Begin()
    {
        Server.Metrics.ElectionStarted(_isTransfer);
        if (!_isTransfer) Server.Events.Campaigns();   // A transfer has a line of its own.
        Frame.StartTimer(Server.Settings.ElectionTimeoutMax, new CampaignTimer(this));
        Context.Elections.RequestVotes(_ownVote, _isTransfer);
    }

    public override void Receive(object message)
    {
        switch (message)
        {
            case VoteReply reply: CountVote(_ballot, reply); break;
            case AppendEntries append: FollowAndHandle(append); break;   // Another candidate won this term.
            case CampaignTimer timer when timer.Role == this: OnTimer(timer); break;
            default: Frame.ReceiveInEveryRole(message); break;
        }
    }

    public override void OnLogWritten()
    {
        if (_ballot.AskedAt is not null || !State.Ledger.IsDurable(_ownVote)) return;

        // Only now do the voters hear of the election, so its timeout starts here.
        _ballot.AskedAt = Server.Now;
        AwaitVotes(Context.Elections.Timeouts.Draw() + Context.Elections.DrawBackoff());
        _ballot.Grant(Server.Id, State.Disk, Context.Doubt.Term);
        if (_ballot.HasQuorum) Frame.BecomeLeader(_ballot);
    }

    // A long timeout is for slow voters. One lost message must not cost all of it, so the candidate asks again meanwhile.
    private void AwaitVotes(TimeSpan timeout)
    {
        var step = timeout > 2 * Server.Settings.ElectionTimeoutMax ? Server.Settings.ElectionTimeoutMax : timeout;
        Frame.StartTimer(step, new CampaignTimer(this) { HasAsked = true, Rest = timeout - step });
    }

    private void OnTimer(CampaignTimer timer)
    {
        CheckWaiting();
        if (timer.Rest > TimeSpan.Zero)
        {
            Context.Elections.AskForVotes(_ballot.Missing, _ownVote, _isTransfer);
            AwaitVotes(timer.Rest);
        }
        else if (timer.HasAsked) Frame.BecomePreCandidate(election: _ballot);   // The election has timed out.
        else if (_ballot.AskedAt is not null) return;
        else if (Disk.State == DiskState.Full || Disk.Hangs) Frame.BecomeFollower(leader: null);
        else Frame.StartTimer(Server.Settings.ElectionTimeoutMax, timer);
    }

    private sealed record CampaignTimer(Role Role) : RoleTimer(Role)
    {
        /// <summary>Whether it is the election's timeout. Before that, the timer only watches the disk.</summary>
        public bool HasAsked { get; init; }

        /// <summary>The part of the election's timeout that follows this timer.</summary>
        public TimeSpan Rest { get; init; }
    }
}
