using RaftAkka.Protocol.Rules;
using RaftAkka.Server.Membership;
using RaftAkka.Server.State;
using RaftAkka.Telemetry;

namespace RaftAkka.Server.Leadership;

/// <summary>
/// Applies the <see cref="BacklogRule"/> to what a leader knows of the servers, and tells the operator while
/// it slows writes.
/// </summary>
internal sealed class WriteRate(
    ServerContext server, Members members, Followers followers, BacklogMonitor own)
{
    private TimeSpan? _limitedSince;

    /// <summary>The bytes of commands that the leader admits in a second; null for no limit.</summary>
    public long? Limit { get; private set; }

    /// <summary>Whether there is a limit. Any thread may read it.</summary>
    public bool IsLimited { get; private set; }

    /// <summary>What the operator should know; null without a lasting limit.</summary>
    public string? Problem { get; private set; }

    /// <summary>The limit and its reason; empty without a limit.</summary>
    public string Facts { get; private set; } = "";

    public void Update()
    {
        var cause = FindCause();
        Limit = BacklogRule.RateAt(cause.Percent);
        IsLimited = Limit is not null;
        Facts = Limit is { } limit ? ServerProblems.WritesAreSlowed(cause, limit) : "";
        _limitedSince = IsLimited ? _limitedSince ?? server.Now : null;

        var problem = server.Now - _limitedSince >= BacklogMonitor.ReportAfter ? Facts : null;
        if (problem is not null && Problem is null) server.Events.Warn(LogId.WritesSlowed, problem);
        if (problem is null && Problem is not null)
            server.Events.Inform(LogId.WritesAtFullSpeed, "writes are no longer slowed");
        Problem = problem;
    }

    private ServerBacklog FindCause()
    {
        var leader = new ServerBacklog(server.Id, own.SlowingPercent);
        var isLargest = true;
        foreach (var follower in followers.All) isLargest &= follower.Backlog <= leader.Percent;
        if (isLargest) return leader;

        var answering = followers.All.ToArray().Where(StoresEntries)
            .Select(follower => new ServerBacklog(follower.Peer, follower.Backlog));
        return BacklogRule.Deciding(members.Current, leader, [.. answering]);
    }

    private bool StoresEntries(PeerProgress follower) => follower.Mode != PeerMode.Installing
        && server.Now - follower.LastHeard < server.Settings.ElectionTimeoutMax + server.Pace.Allowance;
}
