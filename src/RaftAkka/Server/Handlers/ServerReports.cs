using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Server.Archiving;
using RaftAkka.Server.Roles;
using RaftAkka.Server.State;
using RaftAkka.Telemetry;

namespace RaftAkka.Server.Handlers;

/// <summary>Creates a server's status reports.</summary>
internal static class ServerReports
{
    public static ServerStatus Status(RoleContext context, Role role, BackupHealth? backups)
    {
        var (server, state) = (context.Server, context.Server.State);
        return new ServerStatus(
            server.Id, role.Name, server.View.Current, state.Log.Last.Index, state.CommitIndex, context.Applier.AppliedIndex)
        {
            SnapshotIndex = context.Snapshots.Newest?.Last.Index ?? LogIndex.Zero,
            FirstIndex = state.Log.Base.Index.Next,
            Disk = context.Disk.ReportedState,
            Replica = context.Replica.State,
            ComparedIndex = context.Replica.ComparedIndex,
            Version = ProgramVersion.Current,
            CommitDuration = server.Times.CommitDuration,
            Progress = role.Progress,
            Healing = Healing(context),
            LastRestorable = backups?.Reach?.Piece.Time,
            BackupPosition = backups?.Reach?.Piece.Position.ToString() ?? "",
            LastFullBackup = backups?.Reach?.Full.Time,
            TakesBackupOrders = true,
            Clock = backups is null ? null : server.CalendarTime,
            IsContradicted = context.Identity.Contradiction.Problem is not null,
            IsSuspended = server.MachineHealth.NeedsOtherVersion,
            FailuresTolerated = state.HasCommittedInTerm ? role.Tolerance?.Failures : null,
            Unheard = [.. server.View.Current.Members
                .Where(member => member.Server != server.Id && server.Parts.Peers.IsSilent(member.Address))
                .Select(member => member.Server)],
            IsSpare = server.Settings.IsSpare && context.Members.Current.Find(server.Id)?.Role == MemberRole.Replica,
            Address = server.Settings.OwnAddress ?? "",

            // Omit this problem, because the status reports it in FailuresTolerated.
            Problems = [.. Problems(context, role, backups)
                .Where(problem => problem.Code != ProblemCode.FailuresLeft).Select(problem => problem.Text)],
        };
    }

    /// <summary>The step of the server's joining or repair. Any thread may call this.</summary>
    public static HealingStep Healing(RoleContext context) =>
        context.Applicant.LastStep is not HealingStep.None and var step ? step
        : context.Replica.IsBeingRepaired ? HealingStep.RepairingState
        : context.Replica.IsOutvoted ? HealingStep.Blocked
        : HealingStep.None;

    public static MembersReport Members(RoleContext context, Role role)
    {
        var (server, members) = (context.Server, context.Members);
        return new MembersReport(
            server.Id, server.View.Current, members.Index, members.IsCommitted, members.Current, server.State.Log.Last.Index,
            role.Progress);
    }

    public static CommitState ForBackups(RoleContext context, Role role)
    {
        var (server, state) = (context.Server, context.Server.State);
        var commit = state.CommitIndex > state.Log.Base.Index ? state.Log.IdAt(state.CommitIndex) : state.Log.Base;
        var leads = role.Name == ServerRole.Leader && state.HasCommittedInTerm;
        return new CommitState(leads ? state.Term : null, server.View.Founding, state.Log.Base, commit)
        {
            Addresses = [.. context.Members.Current.Members.Select(member => member.Address)],
            Tokens = context.Members.Current.Marks.Tokens,
            IsDisplaced = context.Members.IsDisplaced,
            Replaceable = context.Snapshots.Replaceable,
            CommittedAsLeader = state.CommittedAsLeader,
            NeedsFullBackupOf = server.Kinds.Own == StateKind.Application ? state.InheritedThrough : default,
            Last = state.Log.Last,
            Clock = server.CalendarTime,
            KnowsLeader = server.View.Current.Leader is not null,
        };
    }

    /// <summary>All problems that the server's status and health checks report.</summary>
    public static Problem[] Problems(RoleContext context, Role role, BackupHealth? backups) =>
    [
        .. StateProblems(context),
        .. MembershipProblems(context),
        .. context.Kinds.Problems.Select(ProblemCode.MachineKind.Notice),
        .. CommitProblems.Of(context, role),
        .. context.Doubt.Problems,
        .. role.Problems,
        .. BacklogProblems(context, role),
        .. role.FollowerProblems.Select(ProblemCode.Follower.Notice),
        .. backups?.Problems(knowsLeader: context.Server.View.Current.Leader is not null) ?? [],
        .. FailuresLeft(context, role),
    ];

    private static IEnumerable<Problem> StateProblems(RoleContext context)
    {
        if (context.Disk.Problem is { } disk) yield return ProblemCode.Disk.Degraded(disk);
        if (context.Disk.SnapshotProblem is { } unfit) yield return ProblemCode.Disk.Degraded(unfit);
        if (context.Disk.DirectoryProblem is { } moved) yield return ProblemCode.Disk.Degraded(moved);
        if (context.Server.MachineHealth.Problem is { } machine) yield return ProblemCode.Machine.Degraded(machine);
        if (context.Replica.RepairStep is { } repair) yield return ProblemCode.Healing.Degraded(repair);
        foreach (var finding in context.Scrub.Problems) yield return ProblemCode.Damage.Degraded(finding);
        if (context.Snapshots.Problem is { } snapshot) yield return ProblemCode.Snapshot.Degraded(snapshot);
        if (context.Snapshots.SpaceProblem is { } space) yield return ProblemCode.DiskSpace.Degraded(space);
        if (context.Server.Capacity.Problem is { } store) yield return ProblemCode.Memory.Degraded(store);
        if (context.Applicant.Starter.IgnoredRestore is { } ignored)
            yield return ProblemCode.Backup.Degraded(ignored);
        if (context.Replica.Difference is { } difference) yield return ProblemCode.Divergence.Degraded(difference);
    }

    private static IEnumerable<Problem> BacklogProblems(RoleContext context, Role role)
    {
        if (context.Applier.Backlog.Problem is { } own) yield return ProblemCode.Backlog.Degraded(own);
        if (role.WriteRate?.Problem is { } slowed) yield return ProblemCode.Backlog.Degraded(slowed);
    }

    private static IEnumerable<Problem> MembershipProblems(RoleContext context)
    {
        var (members, membership) = (context.Members, ProblemCode.Membership);

        // Report only the contradiction, because a refused server's other problems may advise deleting its
        // data.
        if (context.Identity.Contradiction.Problem is { } contradiction)
        {
            yield return membership.Degraded(contradiction);
        }
        else if (context.Applicant.Problem is { } step)
        {
            yield return ProblemCode.Healing.Degraded(step);
        }
        else if (context.Identity.Refusal is { } refusal)
        {
            yield return membership.Degraded(refusal);
        }
        else
        {
            if ((members.Removal ?? context.Identity.Doubt) is { } removal) yield return membership.Degraded(removal);
            foreach (var member in members.Current.Members.Where(member => member.Disk == DiskId.RolledBack))
                yield return membership.Degraded(ServerProblems.MemberIsRolledBack(member.Id));
        }

        if (context.Identity.Split.Problem is { } split) yield return membership.Degraded(split);
        if (context.Identity.CopyProblem is { } copy) yield return membership.Degraded(copy);
        if (context.Bootstrap.Problem is { } bootstrap) yield return ProblemCode.Bootstrap.Degraded(bootstrap);
        if (members.AddressProblem is { } addresses) yield return membership.Degraded(addresses);
    }

    private static IEnumerable<Problem> FailuresLeft(RoleContext context, Role role)
    {
        var seats = context.Members.Current.Members.Count(member => member.Role != MemberRole.Replica);
        if (role.Tolerance?.LastFailures is { } left && left < (seats - 1) / 2)
            yield return ProblemCode.FailuresLeft.Notice(ServerProblems.FailuresLeft(left));
    }
}
