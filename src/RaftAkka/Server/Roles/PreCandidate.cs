using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Server.State;
using RaftAkka.Telemetry;

namespace RaftAkka.Server.Roles;

/// <summary>
/// Asks the others whether it could win an election, before it starts a new term (dissertation §9.6).
/// </summary>
internal sealed class PreCandidate : Role
{
    private readonly Ballot _ballot;
    private readonly Term _proposed;
    private readonly TimeSpan _timeout;

    /// <param name="context">The parts of the server.</param>
    /// <param name="isDisconnected">
    /// Whether the connection to the leader is broken, which shortens the time to the next attempt.
    /// </param>
    public PreCandidate(RoleContext context, bool isDisconnected) : base(context)
    {
        _ballot = context.Doubt.NewBallot();
        _proposed = State.Term.Next;
        _timeout = isDisconnected ? context.Elections.Timeouts.DrawShort() : context.Elections.Timeouts.Draw();
    }

    /// <summary>
    /// The server's own election of this term, which has timed out; null if there is none. Late votes still
    /// count, so voters with slow disks or links do not force another term.
    /// </summary>
    public Ballot? Election { get; init; }

    public override ServerRole Name => ServerRole.PreCandidate;

    public override IEnumerable<Problem> Problems => _ballot.IsBootstrap && _ballot.Missing.Any()
        ? [ProblemCode.Bootstrap.Degraded(ServerProblems.AwaitsBootstrap(_ballot.Missing))]
        : [];

    public override void Begin()
    {
        Frame.StartTimer(_timeout, new PreVoteTimer(this));
        _ballot.Grant(Server.Id, State.Disk, Context.Doubt.Term);
        Context.Elections.RequestPreVotes(_proposed);
        if (_ballot.HasQuorum) Frame.BecomeCandidate();
    }

    public override void Receive(object message)
    {
        switch (message)
        {
            case PreVoteReply reply: OnPreVoteReply(reply); break;
            case VoteReply vote when Election is not null: CountVote(Election, vote); break;
            case RequestPreVote request: AnswerAndBreakTie(request); break;
            // Another server has won this term, or the leader is alive.
            case AppendEntries append: FollowAndHandle(append); break;
            case RequestVote request: VoteAndFollow(request); break;
            case PreVoteTimer timer when timer.Role == this: OnTimer(); break;
            default: Frame.ReceiveInEveryRole(message); break;
        }
    }

    private void OnPreVoteReply(PreVoteReply reply)
    {
        if (IsOtherServer(reply.Candidate)) return;

        Context.Bootstrap.OnAnswer(reply);
        Context.Elections.Timeouts.OnAnswer(Server.Now);
        _ballot.WasRefused |= !reply.Supports;
        if (!reply.Supports || reply.ProposedTerm != _proposed || !Identity.IsTrusted(reply.Header)) return;

        _ballot.Grant(reply.Header.Sender, reply.Header.Disk, reply.Doubt);
        if (_ballot.HasQuorum && !Disk.IsImpaired && !Context.Elections.Timeouts.AwaitsLeader(Server.Now))
            Frame.BecomeCandidate();
    }

    // When a leader's process dies, all followers notice it and request pre-votes at the same time. All would
    // succeed, campaign and vote for themselves, so that none wins and an election timeout is lost. So of two
    // pre-candidates the one with the shorter log withdraws, or with equal logs the one with the higher id. It
    // tries again if the other one does not win in time.
    private void AnswerAndBreakTie(RequestPreVote request)
    {
        if (!Context.Elections.OnRequestPreVote(request, RefusesElections)) return;
        if (request.LastLog > State.Log.Last || request.Header.Sender < Server.Id)
            Frame.BecomeFollower(leader: null, Election);
    }

    private void VoteAndFollow(RequestVote request)
    {
        if (Context.Elections.OnRequestVote(request)) Frame.BecomeFollower(leader: null);
    }

    private void OnTimer()
    {
        CheckWaiting();
        Context.Bootstrap.WarnIfDue();

        // Stop campaigning if the disk could not store the server's own vote, or if its permission to
        // bootstrap has expired.
        if (Disk.IsImpaired || !Context.Starter.Decision.MayCampaign) Frame.BecomeFollower(leader: null);
        else Frame.BecomePreCandidate(election: Election);
    }

    private sealed record PreVoteTimer(Role Role) : RoleTimer(Role);
}
