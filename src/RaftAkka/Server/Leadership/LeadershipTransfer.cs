using Akka.Actor;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Server.Membership;
using RaftAkka.Server.Reads;
using RaftAkka.Server.State;

namespace RaftAkka.Server.Leadership;

/// <summary>
/// Leadership transfer (dissertation §3.10): the leader brings the target up to date, and tells it to
/// campaign at once. Meanwhile the leader appends no commands; they wait for the next leader, or for this one
/// if the transfer fails.
/// </summary>
internal sealed class LeadershipTransfer(ServerContext server, Members members, Followers followers, LeaderLease lease)
{
    private Transfer? _current;

    /// <summary>Whether a transfer is in progress. It ends within an election timeout and four commits.</summary>
    public bool IsPending => _current is not null;

    public void OnRequest(TransferLeadership request, IActorRef from)
    {
        if (_current is { } other)
        {
            // A client repeats its request if the transfer takes longer than its server timeout.
            if (from.Equals(other.Request?.From)) other.Request = (from, request.Id);
            else Refuse($"a transfer of leadership to {other.Target} is already in progress");
            return;
        }

        if (!server.State.HasCommittedInTerm)
        {
            Refuse($"{server.Id} has just been elected; try again in a moment");
            return;
        }

        var target = request.Target is { } wanted ? server.View.Current.Resolve(wanted) : BestTarget();
        var problem = target is not { } named
            ? "no other voter has answered recently"
            : followers.TryFind(named, out var follower) && follower.Replica == ReplicaState.Outvoted
            ? $"the state of {named} is lost or has diverged; repair it first"
            : TransferRule.Problem(members.Current, server.Id, named);
        if (problem is not null) Refuse(problem);
        else Begin(target!.Value, (from, request.Id));

        void Refuse(string facts) => from.Tell(new LeadershipNotTransferred(request.Id, facts, server.View.Current));
    }

    /// <param name="target">The next leader.</param>
    /// <param name="request">The request to answer when the transfer ends; null if there is none.</param>
    public void Begin(ServerId target, (IActorRef From, long Id)? request = null)
    {
        server.Events.TransfersLeadership(target);
        _current = new Transfer(target, server.Now, request);
        TellIfCaughtUp();
    }

    /// <summary>Starts a transfer to the best target.</summary>
    /// <returns>False if there is no target.</returns>
    public bool TryBegin()
    {
        if (BestTarget() is not { } target) return false;

        Begin(target);
        return true;
    }

    /// <summary>
    /// Tells the target to campaign if its log is complete. Then all voters would vote for it (§5.4.1).
    /// </summary>
    public void TellIfCaughtUp()
    {
        if (_current is not { IsTold: false } transfer) return;
        if (!followers.TryFind(transfer.Target, out var target) || target.Match < server.State.Log.Last.Index) return;

        transfer.IsTold = true;
        lease.Revoke();
        server.Tell(transfer.Target, new TimeoutNow(server.Header));
    }

    /// <returns>Whether the transfer has timed out and was cancelled.</returns>
    public bool TryGiveUp()
    {
        // The target needs one round trip and sync to catch up, and another one to campaign.
        var timeout = server.Settings.ElectionTimeoutMin + (2 * server.Pace.Allowance);
        if (_current is not { } transfer || server.Now - transfer.Since < timeout) return false;

        _current = null;
        server.Events.GivesUpTransfer(transfer.Target, transfer.IsTold);
        if (transfer.Request is var (from, id))
        {
            var missed = transfer.IsTold ? "win an election" : "catch up";
            from.Tell(new LeadershipNotTransferred(
                id, $"{transfer.Target} did not {missed} within {timeout.TotalMilliseconds:0} ms; {server.Id} still "
                    + "leads", server.View.Current));
        }

        return true;
    }

    /// <summary>Call when the leadership ends.</summary>
    public void End()
    {
        // After a successful transfer, the shutdown waits until this server has told its clients the new leader.
        if (_current is not { IsTold: true }) server.View.ReleaseShutdown();
        if (_current is not { Request: var (from, id) } transfer) return;

        if (transfer.IsTold) from.Tell(new LeadershipTransferred(id, transfer.Target));
        else from.Tell(new LeadershipNotTransferred(id, "", server.View.Current));
    }

    /// <summary>Whether a follower has answered recently enough to be a target, and is not outvoted.</summary>
    public bool IsHeard(PeerProgress follower) =>
        server.Now - follower.LastHeard < server.Settings.ElectionTimeoutMin
        && follower.Replica != ReplicaState.Outvoted;

    /// <summary>
    /// The best of the voters with the smallest backlog. A leader's backlog slows all writes, and a follower
    /// that has paused does not campaign.
    /// </summary>
    /// <param name="works">A further condition for the target.</param>
    public ServerId? BestTarget(Func<PeerProgress, bool>? works = null) => followers.All.ToArray()
        .Where(follower => IsHeard(follower) && works?.Invoke(follower) != false)
        .GroupBy(follower => follower.Backlog).OrderBy(equals => equals.Key)
        .Select(equals => TransferRule.Best(
            members.Current, server.Id, id => equals.FirstOrDefault(one => one.Peer == id)?.Match))
        .FirstOrDefault(target => target is not null);

    private sealed class Transfer(ServerId target, TimeSpan since, (IActorRef From, long Id)? request)
    {
        public ServerId Target { get; } = target;

        public TimeSpan Since { get; } = since;

        public (IActorRef From, long Id)? Request { get; set; } = request;

        /// <summary>Whether the target has been told to campaign.</summary>
        public bool IsTold { get; set; }
    }
}
