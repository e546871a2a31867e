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
    // Half of a client's default timeout, so that the client gets the reason of a refusal.
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(5);

    private Waiting? _waiting;

    public void OnRequest(TransferLeadership request, IActorRef from)
    {
        var arrived = new Waiting(request, from, server.State.CommitIndex, server.Now);
        if (_waiting is { } earlier && from.Equals(earlier.From))
            _waiting = earlier with { Request = request };   // A client repeats it after its server timeout.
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
        else if (ReasonToGiveUp(target, waited: server.Now - waiting.Since) is { } reason)
            Refuse(waiting, reason);
        else
            return false;

        return true;
    }

    private string? ProblemOf(ServerId target) =>
        followers.TryFind(target, out var follower) && follower.Replica == ReplicaState.Outvoted
            ? $"the state of {target} is lost or has diverged; repair it first"
            : TransferRule.Problem(members.Current, server.Id, target);

    private string? ReasonToGiveUp(ServerId target, TimeSpan waited)
    {
        if (!followers.TryFind(target, out var follower)) return $"'{target}' is not a member";

        var silence = server.Now - follower.LastHeard;
        if (silence >= transfer.Timeout && waited >= transfer.Timeout)
            return $"{target} did not catch up: it has not answered for {silence.TotalMilliseconds:0} ms; "
                + $"{server.Id} still leads";
        if (waited < WaitMax) return null;

        var facts = follower.Report is { Fitness: not Fitness.Full }
            ? "it reports that its disk, its log or its state machine is not ready"
            : $"it has stored {follower.Match} and applied {follower.Applied} of "
                + $"{server.State.CommitIndex} committed entries";
        return $"{target} cannot take over yet: {facts}. {server.Id} still leads. "
            + $"Try again when 'raftakka status' shows that {target} has caught up";
    }

    private void Refuse(Waiting waiting, string facts) =>
        waiting.From.Tell(new LeadershipNotTransferred(waiting.Request.Id, facts, server.View.Current));

    private sealed record Waiting(
        TransferLeadership Request, IActorRef From, LogIndex Committed, TimeSpan Since);
}
