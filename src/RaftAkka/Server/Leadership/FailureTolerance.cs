using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Server.Membership;
using RaftAkka.Server.State;

namespace RaftAkka.Server.Leadership;

/// <summary>Applies the <see cref="ToleranceRule"/> to what a leader knows of its followers.</summary>
internal sealed class FailureTolerance(
    ServerContext server, Members members, Followers followers, Func<Fitness> own)
{
    public LagMonitor Lags { get; } = new(server, followers);

    /// <summary>How many servers may stop; null if a write may fail even now.</summary>
    public int? Failures => ToleranceRule.FailuresTolerated(
        members.Current, members.Committed ?? members.Current, server.Id, FitnessOf);

    /// <summary>
    /// The same as of the last heartbeat, with 0 for null; null before the first. Any thread may read it.
    /// </summary>
    public int? LastFailures { get; private set; }

    /// <summary>Whether another voter could lead, and send this server its state.</summary>
    public bool HasSuccessor => members.OtherVoters.Any(voter => FitnessOf(voter) == Fitness.Full);

    /// <summary>
    /// Whether a member answers, and is not known to store nothing. It may have to catch up first, and its
    /// disk may be nearly full.
    /// </summary>
    public bool CanStore(ServerId id)
    {
        if (id == server.Id) return true;
        if (!followers.TryFind(id, out var follower) || !follower.HasAnswered || IsAway(follower))
            return false;

        // A follower that has space again, and stores a snapshot, sends no new report meanwhile.
        return follower.Install is { HasStored: true } || follower.Report?.Fitness != Fitness.StoresNothing;
    }

    /// <summary>Call with each heartbeat.</summary>
    public void Beat()
    {
        Lags.Beat();
        LastFailures = Failures ?? 0;
    }

    // The leader gets no acknowledgements from it that count, whatever it has reported.
    private bool IsAway(PeerProgress follower) =>
        server.Now - follower.LastHeard >= server.Settings.ElectionTimeoutMax + server.Pace.Allowance
        || follower.Doubt is not null || members.Current.Find(follower.Peer)?.Disk == DiskId.RolledBack
        || Lags.IsStuck(follower);

    private Fitness FitnessOf(ServerId id)
    {
        if (id == server.Id) return own();
        if (!followers.TryFind(id, out var follower) || follower.Report is not { } report)
            return Fitness.StoresNothing;

        if (IsAway(follower) || report.Fitness == Fitness.StoresNothing || report.Room == DiskRoom.Full)
            return Fitness.StoresNothing;

        var isBehind = follower.Mode != PeerMode.Pipelining || Lags.IsLagging(follower);
        return isBehind || follower.Replica == ReplicaState.Outvoted ? Fitness.StoresOnly : report.Fitness;
    }
}
