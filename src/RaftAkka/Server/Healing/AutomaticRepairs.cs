using RaftAkka.Protocol;
using RaftAkka.Server.Leadership;
using RaftAkka.Server.Membership;
using RaftAkka.Server.State;
using RaftAkka.Server.StateMachine;
using RaftAkka.Telemetry;

namespace RaftAkka.Server.Healing;

/// <summary>
/// Sends a snapshot to the followers that request a repair, one follower at a time. They repeat the request
/// in every successful append reply, so a new leader need not know of earlier repairs.
/// </summary>
internal sealed class AutomaticRepairs(
    ServerContext server, Members members, Followers followers, OwnReplica own,
    Func<PeerProgress, RepairStream> createStream)
{
    /// <summary>How long a follower may be silent before its repair gives way to other repairs.</summary>
    public static readonly TimeSpan SilenceMax = TimeSpan.FromSeconds(10);

    private PeerProgress? _target;
    private TimeSpan _notBefore;

    /// <summary>The snapshot stream of the repair in progress; null if there is none.</summary>
    public RepairStream? Stream { get; private set; }

    private bool HasGoodState => !server.MachineHealth.IsImpaired && own.State != ReplicaState.Differs;

    /// <summary>Call with each heartbeat, unless an operator repairs a server.</summary>
    public void Beat()
    {
        if (_target is { } target && HasEnded(target)) Stop();
        if (Stream is null && server.Settings.Heals && server.Now >= _notBefore) Begin();
        Stream?.Advance();
    }

    public void OnSnapshotFailed()
    {
        if (Stream is not null) _notBefore = server.Now + SnapshotPolicy.RetryAfter;
        Stop();
    }

    public void Stop()
    {
        Stream?.Stop();
        (Stream, _target) = (null, null);
    }

    private bool HasEnded(PeerProgress target) =>
        Stream!.IsDone || target.IsBeingRemoved || server.Now - target.LastHeard >= SilenceMax
        || target.Report is { Replica: ReplicaState.Outvoted, Need: RepairNeed.None }
        || own.State is ReplicaState.Differs or ReplicaState.Outvoted;

    private void Begin()
    {
        foreach (var follower in followers.All)
        {
            if (follower.Report is not { Replica: ReplicaState.Outvoted, Need: not RepairNeed.None } report
                || follower.IsBeingRemoved || !DigestRound.CanAsk(follower, server)
                || !MayRepair(report.Need))
                continue;

            server.Events.Warn(
                LogId.RepairStarted, $"repairing the state of {follower.Peer} with a snapshot");
            (Stream, _target) = (createStream(follower), follower);
            return;
        }
    }

    private bool MayRepair(RepairNeed need) =>
        HasGoodState && server.State.HasCommittedInTerm
        && members.Current.HasMajority(voter => voter == server.Id || IsHealthy(voter, need));

    // Replacing a state requires a majority of voters whose states are undisputed. A server that has lost its
    // state has nothing more to lose, so for it a majority of logs suffices, including its own.
    private bool IsHealthy(ServerId voter, RepairNeed need) =>
        followers.TryFind(voter, out var follower) && DigestRound.CanAsk(follower, server)
        && (need == RepairNeed.Lost
            || follower.Replica is not (ReplicaState.Differs or ReplicaState.Outvoted));
}
