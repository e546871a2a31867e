using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Server.State;

namespace RaftAkka.Server.Membership;

/// <summary>
/// Notices that the old majority has returned after <c>raftakka recover</c>, and runs beside the recovered
/// cluster. The old side gives way, because the operator has declared it lost. Both sides report the split.
/// A leader that the survivor never knew stops only if it lacks the <see cref="RecoveryMark"/>.
/// </summary>
internal sealed class SplitWatch(ServerContext server)
{
    // The other side stops at once, so its last message must be remembered until an operator looks.
    private static readonly TimeSpan ReportedFor = TimeSpan.FromHours(24);

    // A leader without a majority steps down after one election timeout.
    private const int TimeoutsOfTwoLeaders = 5;

    private (string Problem, TimeSpan At)? _split;
    private (TimeSpan First, TimeSpan Last)? _unknownLeader;

    /// <summary>The split as the recovered side has seen it, for the operator; null if none.</summary>
    public string? Problem => _split is var (problem, at) && server.Now - at < ReportedFor ? problem : null;

    /// <summary>Whether the sender of a notice has gone on without a majority of these voters.</summary>
    public static bool LeavesOutMajority(RemovalNotice notice, Configuration members) =>
        notice.View is { Members.Count: > 0 } view
        && members.HasMajority(voter => view.Roster.All(member => member.Server != voter));

    /// <summary>Call with each append of a removed server.</summary>
    public void OnRemovedLeader(AppendEntries append)
    {
        var header = append.Header;
        if (header.Founding == FoundingId.None || header.Founding != server.View.Founding) return;
        if (HasOtherHistory(append)) Report(ServerProblems.SecondClusterHasRun(header.Sender));
    }

    /// <summary>
    /// Call with each append of a server that was never a member, while this side has a leader. One append
    /// proves nothing, because this side may be deposed. But then it would soon lose its leader.
    /// </summary>
    public void OnUnknownLeader(ServerId leader)
    {
        // After a pause of this process, old messages arrive together.
        var (now, timeout) = (server.Now, server.Settings.ElectionTimeoutMax + server.Pace.Allowance);
        var first = _unknownLeader is var (since, last) && now - last < timeout ? since : now;
        _unknownLeader = (first, now);
        if (now - first >= TimeoutsOfTwoLeaders * timeout) Report(ServerProblems.SecondClusterRuns(leader));
    }

    private void Report(string problem)
    {
        _split = (problem, server.Now);
        server.Events.SeesSecondCluster(problem);
    }

    // Otherwise the message may be a late one from before the removal.
    private bool HasOtherHistory(AppendEntries append)
    {
        var (term, commit, log) = (append.Header.Term, append.LeaderCommit, server.State.Log);
        if (term > server.State.Term) return true;
        if (server.View.LeaderOf(term) is { } leader && leader != append.Header.Sender) return true;
        if (commit > log.Last.Index) return server.View.Current.Leader == server.Id;

        // No leader commits an entry of a later term than its own.
        return commit >= log.Base.Index && log.Terms.TermAt(commit) > term;
    }
}
