using RaftAkka.Protocol;

namespace RaftAkka.Settings;

/// <summary>Another group of the same node and cluster, with the same backup target.</summary>
/// <param name="Group">Its name.</param>
/// <param name="Server">Its server on this node.</param>
/// <param name="DataDirectory">That server's directory.</param>
internal sealed record SiblingGroup(GroupName Group, ServerId Server, string DataDirectory)
{
    public static SiblingGroup Of(RaftNodeSettings server) =>
        new(server.Group, server.Server, server.DataDirectory);

    /// <summary>A server's settings, with its siblings among the servers of its node.</summary>
    /// <remarks>A spare, or a server that awaits its admission, is empty beside a living cluster.</remarks>
    public static RaftNodeSettings AddTo(RaftNodeSettings own, IEnumerable<RaftNodeSettings> ofNode) =>
        own.BackupTarget is not { } target ? own : own with
        {
            Siblings =
            [
                .. from other in ofNode
                   where other.Group != own.Group && other.Cluster == own.Cluster
                       && other.BackupTarget?.TrimEnd('/') == target.TrimEnd('/')
                       && other is { IsSpare: false, Joins: false }
                   select Of(other),
            ],
        };
}
