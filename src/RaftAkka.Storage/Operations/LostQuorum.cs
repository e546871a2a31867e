using RaftAkka.Log;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Rules;

namespace RaftAkka.Operations;

/// <summary>
/// Recovers a cluster that has permanently lost its majority: turns the data of one surviving server into a
/// cluster with this server as its only voter. All entries in its log then count as committed, including
/// unacknowledged ones. Acknowledged entries that only other servers have are lost, and this server cannot
/// detect them. The other servers become removed members. If a majority of them returns, it is a second
/// cluster until one of them reaches this server, which tells it to stop.
/// </summary>
internal static class LostQuorum
{
    /// <summary>Determines what the recovery would do.</summary>
    /// <param name="directory">The survivor's data directory. No node may have it open.</param>
    /// <param name="address">The survivor's new address; null to keep the current one.</param>
    /// <exception cref="OperationRefusedException">
    /// The recovery is impossible; the message says why. Nothing was changed.
    /// </exception>
    /// <exception cref="DiskException">The disk failed.</exception>
#pragma warning disable RS0030 // Only real directories have a path.
    public static LostQuorumPlan Plan(string directory, string? address) =>
        Plan(DataDirectory.Inspect(directory), address, DateTimeOffset.UtcNow);
#pragma warning restore RS0030

    /// <summary>Determines what the recovery would do, from the result of an inspection.</summary>
    public static LostQuorumPlan Plan(DataReport report, string? address, DateTimeOffset now)
    {
        if (!report.IsUsable || report.Identity is not { } identity)
            throw new OperationRefusedException(Problem(report) + " Nothing was changed.");

        // The recovered server would be a voter, and so delete what may be the last copy.
        if (report.OldData is { } oldData)
            throw new OperationRefusedException(
                $"{identity.Server} has not finished its repair, and may lack data. Its old data is in {oldData}. "
                + "Move that out of the data directory; a part from 'snapshots' or 'state' becomes that subdirectory "
                + "of the rest. Inspect the old and the new data, and recover the better one that is not damaged. "
                + "Nothing was changed.");

        var own = report.Members?.Find(identity.Server);
        if (report.Members?.Removed.Contains(identity.Server) == true)
            throw new OperationRefusedException(
                $"{identity.Server} was removed from the cluster {identity.Cluster} and lacks all later changes. Choose a "
                + $"current member: {report.Members}. Nothing was changed.");
        if (!Headroom.IsPossible(TermAfterElection(report.HardState.Term)))
            throw new OperationRefusedException(
                $"{identity.Server} is in term {report.HardState.Term}, which no cluster can reach through "
                + "elections: the term was forged, or the disk is damaged. The server could not elect itself. "
                + "Create a new cluster with 'raftakka restore' from a backup, or from the newest file in the "
                + "subdirectory 'snapshots' if the state machine is in memory. Nothing was changed.");
        if ((address ?? own?.Address) is not { } reached)
            throw new OperationRefusedException(
                $"The log of {identity.Server} does not contain its address: specify it with --address HOST:PORT. "
                + "Nothing was changed.");

        var member = new Member(identity.Server, reached, MemberRole.Voter, own?.Priority ?? 0, report.Disk);
        var before = report.Members ?? Configuration.Empty;
        var gone = before.Servers.Select(server => server.Id).Where(id => id != identity.Server).ToArray();
        return new LostQuorumPlan(
            identity, report.LogLast, report.SnapshotBeyondLog, report.HardState.Term, gone,
            Configuration.Of([member], before.Removed.Union(gone)).WithMarks(before.Marks)
                .WithRecovery(new RecoveryMark(report.HardState.Term.Next)).AfterLoss(report.Last.Index, now));
    }

    /// <summary>Executes the plan. A crash before the end leaves the data unchanged.</summary>
    /// <exception cref="DiskException">The disk failed.</exception>
    /// <exception cref="UnusableLogException">The log has changed since the plan was made.</exception>
    public static void Run(string directory, LostQuorumPlan plan)
    {
        using var disk = FileDisk.At(directory);
        Run(disk, plan, new LogSettings());
    }

    /// <summary>Executes the plan on an open disk.</summary>
    public static void Run(IDisk disk, LostQuorumPlan plan, LogSettings settings)
    {
        // The server creates a missing control file itself: it may run as another user than this command.
        // But a doubt must last if the recovery fails, because the server then stays one of several voters.
        var (hadControlFile, mayHaveDoubt) = (disk.List().Contains(ControlFile.Name), true);
        try
        {
            using var journal = SegmentedLog.Open(disk, plan.Identity, settings);
            mayHaveDoubt = journal.Doubt != Term.Zero;
            AppendMembers(journal, plan);
            mayHaveDoubt = false;
        }
        finally
        {
            if (!hadControlFile && !mayHaveDoubt) disk.Delete(ControlFile.Name);
        }
    }

    private static void AppendMembers(SegmentedLog journal, LostQuorumPlan plan)
    {
        if (journal.Contents.Last != plan.LogLast || journal.Contents.HardState.Term > plan.Term)
            throw new OperationRefusedException(
                "A node has used the directory since you were asked. Nothing was changed. Inspect it again, and "
                    + "repeat the command.");

        // One entry, in a term in which no other server has voted. If the snapshot is newer than the log, the
        // log must first be moved to start after the snapshot, as a start would do; otherwise the start would
        // drop the new entry.
        var id = new EntryId(plan.Term.Next, plan.Last.Index.Next);
        journal.Append(new HardState(id.Term, Vote: null));
        if (plan.SnapshotBeyondLog is { } snapshot) journal.Compact(snapshot);
        journal.Append(LogEntry.Create(id, EntryKind.Configuration, ConfigurationCodec.Encode(plan.Members)));
        journal.Sync();
        journal.Finish();
    }

    // The recovery needs one new term, and the server's first election another one.
    private static Term TermAfterElection(Term term) => term.Next.Next;

    /// <summary>Why a directory is unusable.</summary>
    public static string Problem(DataReport report) => report.Verdict switch
    {
        DataVerdict.NotData => $"{report.Directory} is not the data directory of a Raft server.",
        DataVerdict.InUse => string.Join(' ', report.Damages) + " Stop the node first.",
        DataVerdict.Unreadable => $"{report.Directory} cannot be read: {string.Join(' ', report.Damages)}",
        _ => $"{report.Directory} is damaged: {string.Join(' ', report.Damages)}",
    };
}

/// <summary>The planned recovery of a surviving server.</summary>
/// <param name="Identity">The surviving server.</param>
/// <param name="LogLast">The last entry of its log.</param>
/// <param name="SnapshotBeyondLog">The last entry of the newest snapshot, if the log does not contain it.</param>
/// <param name="Term">Its current term.</param>
/// <param name="Gone">The other servers in its log, which become removed members.</param>
/// <param name="Members">The members after the recovery.</param>
internal sealed record LostQuorumPlan(
    LogIdentity Identity, EntryId LogLast, EntryId? SnapshotBeyondLog, Term Term, IReadOnlyList<ServerId> Gone,
    Configuration Members)
{
    /// <summary>The server's last entry.</summary>
    public EntryId Last => SnapshotBeyondLog ?? LogLast;
}
