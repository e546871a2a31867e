using RaftAkka.Client;
using RaftAkka.Protocol;
using RaftAkka.Settings;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Output;
using RaftAkka.Wire;

namespace RaftAkka.Tool.Cluster;

/// <summary>Finds what a command needs in the servers' reports, and waits for no other server.</summary>
/// <param name="ask">Asks the servers for their status.</param>
internal sealed class ServerFinder(Func<StatusCall, Task<ClusterStatus>> ask)
{
    // How long a backup waits for a follower after the leader has answered.
    private static readonly TimeSpan FollowerTimeout = TimeSpan.FromMilliseconds(500);

    /// <summary>Waits until each asked server has answered, or a connection to it has failed.</summary>
    /// <param name="timeout">The time to reach a seed, and again for the answers of all members.</param>
    public async Task<ClusterStatus> AllAsync(TimeSpan timeout)
    {
        var first = await UntilAsync(timeout, _ => true);
        if (first.Outsiders is [] && !first.Servers.Any(server => server.IsReachable || server.HasAccepted))
            return first;

        // For a moment after a server has ended, the others still claim to hear it. So that needs time.
        return await ask(new StatusCall(timeout) { AsksAllSeeds = true, Until = IsComplete });

        static bool IsComplete(ClusterStatus status) => !status.AwaitsSeeds
            && status.Servers.All(server => server
            is { IsReachable: true } or { IsAsked: false }
            or { DialFailure: not null } and not { DialFailure: DialFailure.Refused, Note: not null });
    }

    /// <summary>Waits until a server answers, or until it is certain that there is no such server.</summary>
    public async Task<MemberStatus> NamedAsync(string id, TimeSpan timeout)
    {
        var status = await UntilAsync(timeout, status => Find(status)?.IsReachable ?? KnowsMembers(status));
        return Find(status) switch
        {
            { IsReachable: true } found => found,
            { } silent => throw NoAnswer($"{id} ({silent.Address})", timeout, [silent]),
            _ when KnowsMembers(status) => throw ToolException.Usage(
                $"Unknown server '{id}'. The cluster has these servers: "
                + $"{string.Join(", ", status.Servers.Select(member => member.Server))}."),
            _ => throw NoAnswer($"{id} or from a majority", timeout, status.Servers),
        };

        MemberStatus? Find(ClusterStatus all) => Names.IsValid(id) ? all.Find(new ServerId(id)) : null;
    }

    /// <summary>Waits for a server that knows a leader. Prefers a follower, to spare the leader.</summary>
    public async Task<MemberStatus> BackupSourceAsync(TimeSpan timeout)
    {
        var status = await UntilAsync(timeout, status => Source(status) is not null);
        var source = Source(status)
            ?? throw NoAnswer("a server that knows a leader", timeout, status.Servers);
        return IsFollower(source) || status.Servers.Count == 1
            ? source
            : Source(await UntilAsync(FollowerTimeout, status => IsFollower(Source(status)))) ?? source;

        static bool IsFollower(MemberStatus? server) => server?.Status?.Role == ServerRole.Follower;

        static MemberStatus? Source(ClusterStatus status) => status.Servers
            .Where(server => server.Status?.View.Leader is not null).MaxBy(IsFollower);
    }

    // A minority may not have heard of a new member.
    private static bool KnowsMembers(ClusterStatus status) =>
        status.Leader is not null || (ClusterReport.Of(status).MajorityAnswers
            && (status.AreMembersKnown || status.Servers.All(one => one.IsReachable)));

    private static ToolException NoAnswer(string from, TimeSpan timeout, IEnumerable<MemberStatus> servers) =>
        ToolException.Unknown($"No answer from {from} within {Units.Duration(timeout)}. Nothing was done."
            + string.Concat(servers.Where(server => !server.IsReachable)
                .Select(one => $" {one.Server?.Value ?? one.Address}: {one.Problem} {one.Note}".TrimEnd())));

    private Task<ClusterStatus> UntilAsync(TimeSpan timeout, Func<ClusterStatus, bool> condition) =>
        ask(new StatusCall(timeout) { Until = condition });
}
