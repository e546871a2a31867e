using RaftAkka.Client;
using RaftAkka.Tool.Cluster;
using RaftAkka.Tool.Output;

namespace RaftAkka.Persistence.Server.Groups;

/// <summary>The groups at an address, and the status of each.</summary>
internal sealed record GroupStatus(FoundGroups Groups, ClusterReport[] Reports)
{
    /// <summary>
    /// Asks the groups that a search has found. If the first connection was too slow for that search, but a
    /// server answers now, the search is repeated.
    /// </summary>
    public static async Task<GroupStatus> AskAsync(
        GroupFinder finder, FoundGroups found, CancellationToken stop)
    {
        if (found.Silence is null) return await AskAsync(found, stop);

        try
        {
            var status = await AskAsync(found, stop);
            if (Array.TrueForAll(status.Reports, report => report.Reachable == 0)) return status;
        }
        catch (QueryFailedException)
        {
            // The servers refuse the default name of the cluster. The search learns theirs, or fails alike.
        }

        return await AskAsync(await finder.FindAsync(RaftCommands.DefaultStatusTimeout, stop), stop);
    }

    private static async Task<GroupStatus> AskAsync(FoundGroups found, CancellationToken stop) =>
        new(found, await Task.WhenAll(found.Clients.Select(client => client.StatusAsync(stop))));
}
