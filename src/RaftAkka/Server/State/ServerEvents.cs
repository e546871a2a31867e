using Akka.Actor;
using Akka.Event;
using RaftAkka.Log;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Snapshots;
using RaftAkka.Telemetry;

namespace RaftAkka.Server.State;

/// <summary>All log lines of a server. Each line starts with server, role and term.</summary>
/// <param name="log">The log.</param>
/// <param name="server">The server.</param>
/// <param name="state">Returns the current role and term.</param>
/// <param name="now">Returns the monotonic time.</param>
internal sealed class ServerEvents(
    ILoggingAdapter log, ServerId server, Func<(ServerRole Role, Term Term)> state, Func<TimeSpan> now)
{
    private const string MayHeal = " None of that is needed if it heals by itself, which 'raftakka status' shows.";

    private const int AddressLengthMax = 300;

    private static readonly TimeSpan BetweenBusyWarnings = TimeSpan.FromMinutes(10);

    private readonly RateLimit _peerWarnings = new(60, TimeSpan.FromHours(1), now);
    private readonly RateLimit _busyWarnings = new(1, BetweenBusyWarnings, now);
    private string _snapshotNotSent = "";
    private ServerId? _leader;

    private string Prefix
    {
        get
        {
            var (role, term) = state();
            return $"raft {server} ({role}, term {term})";
        }
    }

    public void Recovered(LogOpened opened, StoredSnapshot? snapshot) =>
        log.Info(LogId.Recovered, "{0}: recovered: last entry {1}, log starts after {2}, {3}, vote of term {4} for {5}",
            Prefix, opened.Last, opened.Base, snapshot is null ? "no snapshot" : $"resuming from the {snapshot}",
            opened.HardState.Term, opened.HardState.Vote?.Value ?? "no server");

    public void Inform(LogId id, string news) => log.Info(id, "{0}: {1}", Prefix, news);

    public void Warn(LogId id, string problem) => log.Warning(id, "{0}: {1}", Prefix, problem);

    public void LogInDoubt(string problem) => log.Warning(LogId.LogInDoubt, "{0}: {1}", Prefix, problem);

    public void LogDoubtEnded() => log.Info(LogId.LogDoubtEnded, "{0}: the log is up to date, and no longer doubtful", Prefix);

    public void ElectionWaits(string problem) => log.Warning(LogId.ElectionWaits, "{0}: {1}", Prefix, problem);

    /// <summary>The entries between the newest snapshot and the start of the log are missing.</summary>
    public UnusableLogException SnapshotIsMissing(EntryId @base, StoredSnapshot? newest) => new(
        $"raft {server}: the log starts after entry {@base}, but "
        + (newest is null ? "there is no valid snapshot" : $"the newest valid snapshot is the {newest}")
        + ": the entries between them are missing.\n"
        + "The node does not start without this part of the state, and has not changed the log.\n"
        + $"Restore the snapshot files (the log lines above name a damaged one, which was renamed), or remove {server} "
        + "from the cluster and add it again under a new server id. If it is the only server, restore a "
        + "backup instead.");

    public void SendsSnapshot(ServerId follower, StoredSnapshot snapshot) =>
        log.Info(LogId.SnapshotSending, "{0}: sending {1} the {2}: it needs compacted entries", Prefix, follower, snapshot);

    public void Installs(StoredSnapshot snapshot) =>
        log.Info(LogId.SnapshotInstalled, "{0}: resuming from the {1}, which the leader sent", Prefix, snapshot);

    /// <summary>
    /// Logs a new leader, or the loss of the last one. Call it for each change of role or term. If no leader was
    /// known before and none is known now, it logs nothing.
    /// </summary>
    public void LeaderChanged(ServerId? leader)
    {
        if (leader == server) log.Info(LogId.Elected, "{0}: elected leader", Prefix);
        else if (leader is { } other) log.Info(LogId.LeaderFound, "{0}: the leader is {1}", Prefix, other);
        else if (_leader is { } lost) log.Info(LogId.LeaderLost, "{0}: lost the leader, {1}", Prefix, lost);
        _leader = leader;
    }

    public void Campaigns() => log.Info(LogId.Campaigning, "{0}: campaigning", Prefix);

    public void LostMajority(TimeSpan silence) =>
        log.Warning(LogId.SteppingDown, "{0}: stepping down: no answer from a majority for {1} ms. Clients find the next "
            + "leader automatically.",
            Prefix, (long)silence.TotalMilliseconds);

    /// <summary>Logs that a follower lags; or, without a problem, that it has caught up.</summary>
    public void LagChanged(ServerId follower, string? problem)
    {
        if (problem is null) log.Info(LogId.FollowerCaughtUp, "{0}: {1} has caught up", Prefix, follower);
        else log.Warning(LogId.FollowerLags, "{0}: {1}", Prefix, problem);
    }

    public void ChangesMembers(Configuration next) => log.Info(
        LogId.MembersChanging, "{0}: changing the members to {1}", Prefix, next);

    public void MembersCommitted(Configuration members) => log.Info(
        LogId.MembersChanged, "{0}: the members are {1}", Prefix, string.Join(", ",
        members.Members.Select(member => $"{member.Id} ({member.Address}{RoleSuffix(member.Role)})")));

    /// <summary>Logged at most every ten minutes, because each client repeats its request.</summary>
    public void RefusesAsBusy(string reason)
    {
        if (!_busyWarnings.TryTake(null, out _)) return;

        log.Warning(
            LogId.Busy,
            "{0}: refusing clients' requests as busy: {1}. The clients retry until their timeout. This warning is "
            + "repeated after {2} minutes at the earliest.", Prefix, reason.TrimEnd('.'), BetweenBusyWarnings.TotalMinutes);
    }

    public void Removed(Configuration members) =>
        log.Warning(
            LogId.Removed,
            "{0}: this server was removed from the cluster, whose members are now {1}. Stop it. Its data can be "
            + "deleted. To add it again, use a new server id and an empty data directory.", Prefix, members);

    public void Removed(ServerId by) =>
        log.Warning(
            LogId.Removed,
            "{0}: this server was removed from the cluster, according to {1}. Stop it. Its data can be deleted. To add "
            + "it again, use a new server id and an empty data directory.", Prefix, by);

    public void RemovalWasWrong(ServerId by, ServerId member) =>
        log.Warning(
            LogId.RemovalWithdrawn,
            "{0}: {1} said that this server was removed from the cluster, but {2} still treats it as a member. This server takes "
            + "part again. Check {1}.", Prefix, by, member);

    public void TransfersLeadership(ServerId target) => log.Info(
        LogId.TransferStarted, "{0}: transferring leadership to {1}", Prefix, target);

    public void GivesUpTransfer(ServerId target, bool isTold) =>
        log.Info(LogId.TransferFailed, "{0}: still leading: leadership transfer failed, {1} did not {2} in time",
            Prefix, target, isTold ? "win an election" : "catch up");

    public void CampaignsForTransfer(ServerId leader) => log.Info(
        LogId.Campaigning, "{0}: campaigning: leadership transfer from {1}", Prefix, leader);

    public void DiskIsFull(string facts) => log.Error(LogId.DiskFull, "{0}: cannot write: {1}", Prefix, facts);

    public void DiskRoomChanged(string? problem)
    {
        if (problem is null) log.Info(LogId.DiskHasSpace, "{0}: the disk takes new data again", Prefix);
        else log.Warning(LogId.DiskFilling, "{0}: {1}", Prefix, problem);
    }

    public void DiskHasSpace() => log.Info(
        LogId.DiskHasSpace, "{0}: the disk has space again, and all pending writes are done", Prefix);

    /// <summary>A member, or another program with its id, has sent an impossible message.</summary>
    public void IgnoresInvalid(IPeerMessage message, Address from, string facts) => Warn(
        $"{message.Header.Sender} {from} {message.GetType().Name}",
        "{0}: dropped an impossible message ({1}) from {2} at {3}: {4}. It had no effect. If {2} runs another "
        + "release, check its log. If another program uses its id, block that program's access to the port.",
        Prefix, message.GetType().Name, message.Header.Sender, Printable(from), facts);

    public void DiskIsSlow(string slowness) =>
        log.Warning(
            LogId.DiskSlow,
            "{0}: the disk is {1}. No data is lost. While it hangs, this server does not campaign, and transfers "
            + "leadership if it leads. Check the disk.",
            Prefix, slowness);

    public void DiskIsFastAgain() => log.Info(LogId.DiskFast, "{0}: the disk is fast again", Prefix);

    public void TransfersAfterFault(ServerId target, string reason) =>
        log.Warning(
            LogId.TransferStarted, "{0}: transferring leadership to {1}, because this server's {2}", Prefix, target, reason);

    public void MachineIsSuspended(string problem) => log.Error(LogId.MachineSuspended, "{0}: {1}", Prefix, problem);

    public void StateDiffers(string problem) => log.Error(LogId.StateDiverged, "{0}: {1}", Prefix, problem);

    public void ReplayDiffers(string problem) => log.Error(LogId.ReplayRefused, "{0}: {1}", Prefix, problem);

    public void PeerDiffers(ComparedReplica peer, LogIndex index) => log.Error(
        LogId.StateDiverged, "{0}: the state of {1} has diverged: at index {2} it {3}. See 'raftakka status'.",
        Prefix, peer.Server, index, peer.Remark);

    public void ReplacesState(bool isLost, LogIndex snapshot) => log.Info(
        LogId.StateRepaired, "{0}: replacing its {1} state with the leader's at index {2}",
        Prefix, isLost ? "lost" : "diverged", snapshot);

    public void HasNoDigest(string problem) => log.Warning(
        LogId.StateNotCompared, "{0}: its state is not compared with that of the others: {1}", Prefix, problem);

    public void StepsDownOverItsDisk(ServerId follower) =>
        log.Warning(
            LogId.SteppingDown,
            "{0}: stepping down: this server's disk hangs, and {1} is waiting for entries that are only on it. "
            + "Another leader does not need them.", Prefix, follower);

    public void StepsDownOverItsState(ServerId follower) =>
        log.Warning(
            LogId.SteppingDown,
            "{0}: stepping down: this server's state is lost or has diverged, and {1} is waiting for a snapshot. "
            + "Another leader can send one.", Prefix, follower);

    /// <summary>Logged once per disk, because every message of the server would cause this line.</summary>
    public void RefusesDisk(MessageHeader header, DiskId known)
    {
        if (known == DiskId.RolledBack)
        {
            Warn(
                $"{header.Sender} with disk {header.Disk}",
                "{0}: refusing {1}: its disk ({2}) has lost acknowledged entries. Remove it from the cluster, and "
                + "add it under a new server id with an empty data directory." + MayHeal, Prefix, header.Sender, header.Disk);
            return;
        }

        Warn(
            $"{header.Sender} with disk {header.Disk}",
            "{0}: refusing {1}: its disk is {2}, but the cluster knows it with disk {3}. Its data was lost or replaced, "
            + "and with it the promises that it had made. Remove it from the cluster, and add it under a new server id."
            + MayHeal, Prefix, header.Sender, header.Disk, known);
    }

    public void IsRefused(DiskRefused refused, DiskId disk)
    {
        if (refused.IsRolledBack)
            log.Error(
                LogId.DiskRefused,
                "{0}: according to {1}, this server's disk ({2}) has lost entries or votes that it had "
                + "acknowledged: the disk was reset to an earlier state, or two processes run on clones of it. From "
                + "now on this server does not vote, and its acknowledgements do not count. To recover, stop it "
                + "(and its clone), remove it from the cluster, and add it under a new server id with an empty data "
                + "directory." + MayHeal, Prefix, refused.Header.Sender, disk);
        else
            log.Error(
                LogId.DiskRefused,
                "{0}: {1} knows this server with another disk than {2}: its data directory was lost or replaced. From now "
                + "on this server does not vote, and its acknowledgements do not count, because it has forgotten what it "
                + "promised. To recover, restore the old data directory; or stop the server, remove it from the cluster, "
                + "and add it under a new server id with an empty data directory." + MayHeal,
                Prefix, refused.Header.Sender, disk);
    }

    public void IsRefusedByFew(ServerId voter) => Warn(
        $"{voter} refuses this server",
        "{0}: {1} refuses this server: it was removed, or its disk was lost or replaced. The server continues until a majority "
        + "of the voters confirms this. Run 'raftakka member list' to see whether {1} is right.", Prefix, voter);

    public void RolledBack(ServerId follower, LogIndex acknowledged, LogIndex lacks) =>
        log.Error(
            LogId.DiskRefused,
            "{0}: {1} had acknowledged all entries up to {2}, but now lacks entry {3}: its disk was reset to an earlier "
            + "state, or two processes run on clones of it. From now on the cluster ignores its acknowledgements. Stop "
            + "it (and its clone), remove it from the cluster, and add it under a new server id with an empty data "
            + "directory.",
            Prefix, follower, acknowledged, lacks);

    /// <summary>Logged once per server and backup, because the server repeats its request.</summary>
    public void RefusesBackup(ServerId candidate, uint restoredFrom, uint own)
    {
        if (!_peerWarnings.TryTake($"{candidate} restored from {restoredFrom:x8}", out _)) return;

        log.Error(
            LogId.BootstrapRefused,
            "{0}: {1} was restored from another backup than this server: their snapshots have the checksums {2} and {3}. "
            + "Their states differ, so the two cannot bootstrap a cluster together. Restore all servers of the new "
            + "cluster from one file, each into an empty directory.",
            Prefix, candidate, restoredFrom.ToString("x8"), own.ToString("x8"));
    }

    public void ReplacesSnapshot(string problem) => log.Warning(
        LogId.SnapshotUnusable,
        "{0}: the newest snapshot is unusable: {1}. A new one replaces it. Check the disk.", Prefix, problem);

    /// <summary>Logged once per snapshot and reason, because the senders retry.</summary>
    public void CannotSendSnapshot(SnapshotNotSent failed)
    {
        var reason = $"{failed.Snapshot.Last} {failed.Reason}";
        if (reason == _snapshotNotSent) return;

        _snapshotNotSent = reason;
        log.Warning(
            LogId.SnapshotNotSent,
            "{0}: cannot send the {1} to {2}: {3} The server verifies the file, and replaces it if it is unusable.",
            Prefix, failed.Snapshot, failed.To?.Value ?? "a client", failed.Reason);
    }

    public void StateIsFilling(string problem) => log.Warning(LogId.StoreFilling, "{0}: {1}.", Prefix, problem);

    public void AwaitsBootstrap(string problem) => log.Warning(LogId.AwaitingBootstrap, "{0}: {1}.", Prefix, problem);

    public void BootstrapListsDiffer(ServerId requester, string difference) =>
        log.Warning(
            LogId.BootstrapRefused,
            "{0}: refusing to bootstrap a cluster with {1}, whose settings have other members: {2}. Give all "
            + "servers the same list, and restart those whose list you change.", Prefix, requester, difference);

    public void AddressesDiffer(string problem) => log.Warning(LogId.AddressesDiffer, "{0}: {1}.", Prefix, problem);

    public void LacksEnd() => log.Warning(
        LogId.DirectoryProblem, "{0}: the journal's last offset was not on record, so uncommitted events "
        + "keep their offsets, which readers may know for other events. Rebuild the projections.", Prefix);

    /// <summary>A server of another cluster or group, or one with this server's own id.</summary>
    public void IgnoresStranger(MessageHeader header, Address from)
    {
        var stranger = $"{header.Sender} of cluster {header.Cluster}, group {header.Group}";
        Warn(
            $"{stranger} at {from}",
            "{0}: ignoring messages from {1} at {2}: not a member of this cluster. Check the members' addresses on both sides.",
            Prefix, stranger, Printable(from));
    }

    /// <summary>An unknown server, or a member with an unknown address.</summary>
    public void IgnoresUnknown(MessageHeader header, Address from) => Warn(
        $"{header.Sender} at {from}",
        "{0}: ignoring messages from {1} at {2}: neither the log nor the settings of this server have a server with "
        + "this id and address. If {1} is a member, this server will learn this from the members that it knows. If all "
        + "of those have been replaced, write the current members into this server's settings, and restart it. If {1} "
        + "has moved, run 'raftakka member update'. If its data is lost, remove it, and add it under a new server id. "
        + "If this is a second process with its id, stop that process.",
        Prefix, header.Sender, Printable(from));

    /// <summary>A server of another cluster with the same name.</summary>
    public void IgnoresOtherFounding(MessageHeader header, Address from, FoundingId own) => Warn(
        $"{header.Founding} at {from}",
        "{0}: ignoring messages from {1} at {2}: it belongs to another cluster with the same name. Its founding id is "
        + "{3}, and this server's is {4}. Stop the servers of the cluster that you do not want.",
        Prefix, header.Sender, Printable(from), header.Founding, own);

    public void AwaitsCluster(string step)
    {
        if (_peerWarnings.TryTake(step, out _)) log.Warning(LogId.AwaitingCluster, "{0}: {1}", Prefix, step);
    }

    public void AwaitsFirstStart(string step)
    {
        if (_peerWarnings.TryTake($"first start: {step}", out _))
            log.Info(LogId.AwaitingCluster, "{0}: {1}", Prefix, step);
    }

    public void SeesSecondCluster(string problem)
    {
        if (_peerWarnings.TryTake(problem, out _)) log.Error(LogId.SecondCluster, "{0}: {1}", Prefix, problem);
    }

    public void KindsDiffer(string problem)
    {
        if (_peerWarnings.TryTake(problem, out _)) Warn(LogId.KindsDiffer, problem);
    }

    public void Rejoined(string oldData) =>
        log.Info(LogId.Rejoined, "{0}: is a full member, and deletes the old data in {1}", Prefix, oldData);

    public void Replaces(ServerId old, ServerId successor, string why) =>
        log.Warning(LogId.ReplacingMember, "{0}: replacing {1} by {2}: {3}", Prefix, old, successor, why);

    public void LearnsOfPeers(ConfigurationReply reply) =>
        log.Info(
            LogId.MembersLearned,
            "{0}: {1} has sent the members of entry {3}: {2}. Accepting their messages until the log has this entry",
            Prefix, reply.Header.Sender, reply.Members, reply.Index);

    /// <summary>The term exceeds every term that a cluster can reach through elections.</summary>
    public void TermIsImpossible(Term term) =>
        log.Error(
            LogId.TermImpossible,
            "{0}: the term on this server's disk is {1}, which no cluster can reach through elections: the term was "
            + "forged, or the disk is damaged. The server does not campaign, and the others ignore it. Remove it "
            + "from the cluster, and add it under a new server id. If all servers have such a term, restore a "
            + "backup.", Prefix, term);

    // Rate-limited, because other servers' messages trigger these warnings.
    private void Warn(string what, string template, params object[] facts)
    {
        if (!_peerWarnings.TryTake(what, out _)) return;

        log.Warning(LogId.PeerRefused, template, facts);
        if (_peerWarnings.IsExhausted) log.Warning(
            LogId.WarningsSuppressed, "{0}: further warnings about messages from other servers are suppressed for up to "
            + "an hour.", Prefix);
    }

    private static string RoleSuffix(MemberRole role) => role switch
    {
        MemberRole.Learner => ", learner",
        MemberRole.Replica => ", replica",
        _ => "",
    };

    // Untrusted input from a message: removes unprintable characters, and limits the length.
    public static string Printable(Address address)
    {
        var text = new string([.. address.ToString().Where(c => c is > ' ' and <= '~')]);
        return text.Length <= AddressLengthMax ? text : text[..AddressLengthMax] + "...";
    }
}
