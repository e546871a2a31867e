using RaftAkka.Client;
using RaftAkka.Protocol;

namespace RaftAkka.Tool.Verbs;

/// <summary>
/// What raftakka knows of an application's two groups: their folders, and the tool that covers both.
/// </summary>
internal static class GroupFolders
{
    // WithRaftCluster has these two folders, whatever its journal's group is called.
    private const string Store = "leases";
    private const string Journal = "journal";

    public static readonly GroupName Leases = new(Store);

    /// <summary>The folder of each of several groups.</summary>
    public static string[] Of(string[] groups) => groups switch
    {
        [Store, _] => [Store, Journal],
        [_, Store] => [Journal, Store],
        _ => groups,
    };

    /// <summary>Warns if a directory is an application's, or one of its two folders.</summary>
    public static IEnumerable<string> WarningsOfRecovery(string directory) =>
        from place in (string[])[directory, Path.Combine(directory, "..")]
        where Directory.Exists(Path.Combine(place, Journal)) && Directory.Exists(Path.Combine(place, Store))
        select $"{Path.GetFullPath(place)} has an application's journal and leases, and this command covers "
            + $"one group. 'raftakka-journal recover --data {Path.GetFullPath(place)}' covers both.";

    /// <summary>Warns if the servers are an application's.</summary>
    public static IEnumerable<string> WarningsOfMembers(ClusterStatus status) =>
        status.Servers.Any(server => server.Status?.Groups is [_, _, ..] all && all.Contains(Leases))
            ? [$"These servers also have the group {Store}. 'raftakka-journal member' covers both groups."]
            : [];
}
