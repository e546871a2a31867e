using Akka.Actor;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Server.Membership;
using RaftAkka.Server.State;

namespace RaftAkka.Server.Leadership;

/// <summary>
/// Holds an operator's request for a <see cref="LeadershipTransfer"/> until the target can take over. The
/// leader keeps serving commands meanwhile.
/// </summary>
internal sealed class TransferRequests(
    ServerContext server, Members members, Followers followers, VoterReadiness readiness,
    Replicator replicator, LeadershipTransfer transfer)
{
    // A request ends after this time without the target's progress, or without the client's repetition. It
    // is half of a client's default timeout, so that the client gets the reason of a refusal.
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(5);

    private Waiting? _waiting;

    public void OnRequest(TransferLeadership request, IActorRef from)
    {
        var arrived = new Waiting(request, from, server.State.CommitIndex, server.Now);
        if (_waiting is { } earlier && from.Equals(earlier.From))
            earlier.Repeat(request, server.Now);   // A client does that after its server timeout.
        else if (transfer.IsPending)
            transfer.OnFurtherRequest(request, from);
        else if (_waiting is not null)
            Refuse(arrived, "another transfer of leadership is already in progress");
        else if (!server.State.HasCommittedInTerm)
            Refuse(arrived, $"{server.Id} has just been elected; try again in a moment");
        else
            _waiting = arrived;

        Beat();
    }

    /// <summary>Call with each heartbeat.</summary>
    public void Beat()
    {
        Check();

        // A follower only reports what it has applied when it answers a message.
        if (_waiting is not null) replicator.SendHeartbeats();
    }

    /// <summary>Call when a follower has reported its progress.</summary>
    public void Check()
    {
        if (_waiting is { } waiting && !transfer.IsPending && TryDecide(waiting)) _waiting = null;
    }

    /// <summary>Call when the leadership ends. The client then asks the next leader.</summary>
    public void Abandon()
    {
        if (_waiting is { } waiting) Refuse(waiting, facts: "");
    }

    /// <returns>False if the request has to wait.</returns>
    private bool TryDecide(Waiting waiting)
    {
        var chosen = waiting.Request.Target is { } named
            ? server.View.Current.Resolve(named)
            : readiness.BestSuccessor();

        // A leader with a fault serves its clients no better than a target that replays.
        var isFaulty = readiness.FitnessOf(server.Id) != Fitness.Full;
        if (chosen is not { } target)
            Refuse(waiting, "no other voter has answered recently");
        else if (ProblemOf(target) is { } problem)
            Refuse(waiting, problem);
        else if (isFaulty || readiness.CanTakeOver(target, waiting.Committed))
            transfer.Begin(target, (waiting.From, waiting.Request.Id));
        else if (ReasonToGiveUp(target, waiting) is { } reason)
            Refuse(waiting, reason);
        else
            return false;

        return true;
    }

    private string? ProblemOf(ServerId target) =>
        followers.TryFind(target, out var follower) && follower.Replica == ReplicaState.Outvoted
            ? $"the state of {target} is lost or has diverged; repair it first"
            : TransferRule.Problem(members.Current, server.Id, target);

    private string? ReasonToGiveUp(ServerId target, Waiting waiting)
    {
        if (!followers.TryFind(target, out var follower)) return $"'{target}' is not a member";

        var silence = server.Now - follower.LastHeard;
        if (silence >= transfer.Timeout && server.Now - waiting.Since >= transfer.Timeout)
            return $"{target} did not catch up: it has not answered for {silence.TotalMilliseconds:0} ms; "
                + $"{server.Id} still leads";

        // A target with a fault may apply new entries forever, without getting any closer.
        var hasFault = follower.Report is { Fitness: not Fitness.Full };
        if (!hasFault || follower.Applied < waiting.Committed)
            waiting.OnApplied(follower.Applied, server.Now);
        if (server.Now - waiting.AdvancedAt < WaitMax && server.Now - waiting.AskedAt < WaitMax) return null;

        var facts = hasFault
            ? "it reports that its disk, its log or its state machine is not ready"
            : $"it has stored {follower.Match} and applied {follower.Applied} of "
                + $"{server.State.CommitIndex} committed entries";
        return $"{target} cannot take over yet: {facts}. {server.Id} still leads. "
            + $"Try again when 'raftakka status' shows that {target} has caught up";
    }

    private void Refuse(Waiting waiting, string facts) =>
        waiting.From.Tell(new LeadershipNotTransferred(waiting.Request.Id, facts, server.View.Current));

    private sealed class Waiting(TransferLeadership first, IActorRef from, LogIndex committed, TimeSpan since)
    {
        private LogIndex _applied;

        public TransferLeadership Request { get; private set; } = first;

        public IActorRef From { get; } = from;

        public LogIndex Committed { get; } = committed;

        public TimeSpan Since { get; } = since;

        public TimeSpan AskedAt { get; private set; } = since;

        public TimeSpan AdvancedAt { get; private set; } = since;

        public void Repeat(TransferLeadership request, TimeSpan now) => (Request, AskedAt) = (request, now);

        public void OnApplied(LogIndex byTarget, TimeSpan now)
        {
            if (byTarget > _applied) AdvancedAt = now;
            _applied = byTarget;
        }
    }
}
