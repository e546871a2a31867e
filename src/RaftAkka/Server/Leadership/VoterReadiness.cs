using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Server.Membership;
using RaftAkka.Server.State;
using RaftAkka.Server.StateMachine;

namespace RaftAkka.Server.Leadership;

/// <summary>
/// Decides whether a leader can count on a server for commits, and whether that server can take over. Both
/// are measured against a commit index that the caller has noted: a server counts once it has stored the
/// entries up to that index, and can take over once it has applied them.
/// </summary>
/// <remarks>
/// Under load, a follower's reports always trail the current commit index. So a caller notes the commit index
/// when it first asks, and passes that same index each time it asks again.
/// </remarks>
internal sealed class VoterReadiness(
    ServerContext server, Members members, Followers followers, Applier applier, Func<Fitness> own)
{
    // The leader samples its own applied index once per answer timeout. Many more entries may commit while a
    // follower replays a long log. So a successor must also have applied the previous sample, which it has
    // had enough time to reach.
    private (LogIndex Applied, TimeSpan At) _sample = (applier.AppliedIndex, server.Now);
    private LogIndex _previousSample = applier.AppliedIndex;

    public LagMonitor Lags { get; } = new(server, followers);

    /// <summary>The time within which a healthy follower stores and acknowledges an entry.</summary>
    public TimeSpan AnswerTimeout => server.Settings.ElectionTimeoutMax + server.Pace.Allowance;

    /// <summary>Call with each heartbeat.</summary>
    public void Beat()
    {
        Lags.Beat();
        if (server.Now - _sample.At < AnswerTimeout) return;

        _previousSample = _sample.Applied;
        _sample = (applier.AppliedIndex, server.Now);
    }

    /// <summary>Whether a follower answers at its present address, whatever it reports.</summary>
    public bool Answers(ServerId id) => followers.TryFind(id, out var follower)
        && follower.HasAnswered && server.Now - follower.LastHeard < AnswerTimeout;

    /// <summary>
    /// Whether a member responds, and has not reported that it cannot store entries. It may soon count for
    /// commits.
    /// </summary>
    public bool MayCount(ServerId id) => id == server.Id
        || (followers.TryFind(id, out var follower) && follower.HasAnswered && !IsAway(follower)
            && follower.Report?.Fitness != Fitness.StoresNothing);

    /// <summary>Whether commits may depend on a member. Its disk may be nearly full.</summary>
    public bool Counts(ServerId id, LogIndex committed) => id == server.Id
        || (MayCount(id) && followers.TryFind(id, out var follower)
            && follower.Mode != PeerMode.Installing && follower.Match >= committed);

    /// <summary>Whether a follower would answer clients right after a transfer of leadership.</summary>
    public bool CanTakeOver(ServerId id, LogIndex committed) =>
        followers.TryFind(id, out var follower) && IsHeard(follower) && Counts(id, committed)
        && ReportsNoFault(follower) && follower.Applied >= LogIndex.Max(committed, _previousSample);

    /// <summary>Whether a follower has just answered, and is not outvoted.</summary>
    public bool IsHeard(PeerProgress follower) =>
        server.Now - follower.LastHeard < server.Settings.ElectionTimeoutMin
        && follower.Replica != ReplicaState.Outvoted;

    /// <summary>The voter that is closest to taking over; null if none is heard.</summary>
    /// <param name="suits">A further condition for the voter.</param>
    public ServerId? BestSuccessor(Func<PeerProgress, bool>? suits = null) => followers.All.ToArray()
        .Where(follower => IsHeard(follower) && suits?.Invoke(follower) != false)
        .GroupBy(DrawbacksOf).OrderBy(equals => equals.Key)
        .Select(equals => TransferRule.Best(
            members.Current, server.Id, id => equals.FirstOrDefault(one => one.Peer == id)?.Match))
        .FirstOrDefault(target => target is not null);

    /// <summary>What a member could do for the cluster if other servers failed now.</summary>
    public Fitness FitnessOf(ServerId id)
    {
        if (id == server.Id) return own();
        if (!followers.TryFind(id, out var follower) || follower.Report is not { } report)
            return Fitness.StoresNothing;

        if (IsAway(follower) || report.Fitness == Fitness.StoresNothing || report.Room == DiskRoom.Full)
            return Fitness.StoresNothing;

        var isBehind = follower.Mode != PeerMode.Pipelining || Lags.IsLagging(follower);
        return isBehind || follower.Replica == ReplicaState.Outvoted ? Fitness.StoresOnly : report.Fitness;
    }

    private static bool ReportsNoFault(PeerProgress follower) => follower.Report?.Fitness == Fitness.Full;

    // A sort key for successors, with the most serious drawback first. A follower with a fault may refuse to
    // campaign, one that is replaying keeps all clients waiting, and a leader's backlog slows all writes.
    // Trailing comes last, because under load any follower may trail a little.
    private (bool HasFault, long ToReplay, int Backlog, long Rank, bool Trails) DrawbacksOf(
        PeerProgress follower) => (
        HasFault: !ReportsNoFault(follower),
        ToReplay: Math.Max(0, _previousSample.Value - follower.Applied.Value),
        follower.Backlog,
        Rank: -(long)(members.Current.Find(follower.Peer)?.Priority ?? 0),
        Trails: follower.Applied < server.State.CommitIndex);

    // Whether the follower's acknowledgements are missing or cannot be trusted, whatever it has reported.
    private bool IsAway(PeerProgress follower) =>
        server.Now - follower.LastHeard >= AnswerTimeout
        || follower.Doubt is not null || members.Current.Find(follower.Peer)?.Disk == DiskId.RolledBack
        || Lags.IsStuck(follower);
}
