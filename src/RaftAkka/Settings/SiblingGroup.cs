using RaftAkka.Operations;
using RaftAkka.Protocol;
using RaftAkka.Targets;

namespace RaftAkka.Settings;

/// <summary>Another group of the same node, with the same backup target.</summary>
/// <param name="Group">Its name.</param>
/// <param name="Server">Its server on this node.</param>
/// <param name="DataDirectory">That server's directory.</param>
/// <param name="NewName">
/// Its cluster's name, if it may restore another cluster's backups; otherwise null.
/// </param>
internal sealed record SiblingGroup(
    GroupName Group, ServerId Server, string DataDirectory, ClusterId? NewName)
{
    /// <summary>Its server's <see cref="RaftNodeSettings.BackupRestore"/>.</summary>
    public string? Restore { get; init; }

    public RestoreChoices Choices { get; init; }

    public static SiblingGroup Of(RaftNodeSettings server) => new(
        server.Group, server.Server, server.DataDirectory,
        string.IsNullOrEmpty(server.BackupSourceCluster) ? (ClusterId?)null : server.Cluster)
    {
        Restore = server.BackupRestore,
        Choices = RestoreChoices.Of(server.BackupRestorePaused, server.BackupLaterErases),
    };

    /// <summary>
    /// Returns a server's settings with the node's other groups added as siblings, if they use the same
    /// backup target.
    /// </summary>
    /// <remarks>
    /// Spares and joining servers are left out, because they can be empty while their cluster is alive.
    /// </remarks>
    public static RaftNodeSettings AddTo(RaftNodeSettings own, IEnumerable<RaftNodeSettings> ofNode)
    {
        if (own.BackupTarget is not { } target) return own;

        var found =
            from other in ofNode
            where other.Group != own.Group
                && other is { IsSpare: false, Joins: false, BackupTarget: not null }
                && PlaceOf(other.BackupTarget!) == PlaceOf(target)
            select Of(other);
        return own with { Siblings = [.. own.Siblings.UnionBy(found, sibling => sibling.Group)] };
    }

    private static string PlaceOf(string target) =>
        S3Address.Parse(target)?.ToString() ?? Path.GetFullPath(target).TrimEnd('/');
}
