namespace RaftAkka.Tool.Verbs;

/// <summary>Where the groups of a backup target belong in a data directory.</summary>
internal static class GroupFolders
{
    // WithRaftCluster has these two folders, whatever its journal's group is called.
    private const string Store = "leases";
    private const string Journal = "journal";

    /// <summary>The folder of each of several groups.</summary>
    public static string[] Of(string[] groups) => groups switch
    {
        [Store, _] => [Store, Journal],
        [_, Store] => [Journal, Store],
        _ => groups,
    };
}
