using RaftAkka.Protocol;
using RaftAkka.Server.Roles;
using RaftAkka.Telemetry;

namespace RaftAkka.Server.Handlers;

/// <summary>
/// Names what waits for a majority. A leader keeps its quorum while voters answer, even if they store
/// nothing, so the roles alone do not show that writes have stopped.
/// </summary>
internal static class CommitProblems
{
    private static readonly TimeSpan ReportAfter = TimeSpan.FromSeconds(5);

    public static IEnumerable<Problem> Of(RoleContext context, Role role)
    {
        var (server, members) = (context.Server, context.Members);
        var leads = role.Name == ServerRole.Leader;
        var waited = server.Pace.TimeWithoutCommit(server.Now);
        var isStalled = leads && waited >= ReportAfter + server.Pace.Allowance;
        if (isStalled) yield return ProblemCode.Commit.Degraded(Stall(context, role, waited));

        // A follower may only be behind, so it leaves the report to its leader. A configuration that is not
        // joint may only record a disk, which is worth no line unless it is stuck.
        var isPending = members.Current.IsJoint
            ? leads || role.KnownLeader is null
            : isStalled && !members.IsCommitted;
        if (isPending)
            yield return ProblemCode.Membership.Notice(
                $"A change of members is pending in its log, to {members.Current}. Writes and further "
                + "changes need a majority of "
                + (members.Current.IsJoint ? "both the new and the old voters." : "these voters."));
    }

    private static string Stall(RoleContext context, Role leader, TimeSpan waited)
    {
        var state = context.Server.State;
        var lacking = leader.Progress.Select(follower => (follower.Server, Stored: follower.Match))
            .Append((Server: context.Server.Id, Stored: state.Ledger.Durable))
            .Where(one => context.Members.Current.IsVoter(one.Server) && one.Stored < state.Log.Last.Index)
            .Select(one => one.Server).Order();
        return $"The cluster has committed nothing for {waited.TotalSeconds:0} s, so no write succeeds. "
            + $"These voters have not confirmed the waiting entries: {string.Join(", ", lacking)}. Check "
            + "that they run, and what they report themselves.";
    }
}
