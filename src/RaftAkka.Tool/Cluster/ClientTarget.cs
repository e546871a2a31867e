using RaftAkka.Protocol;
using RaftAkka.Settings;

namespace RaftAkka.Tool.Cluster;

/// <summary>The cluster that a client verb connects to, from the command line.</summary>
/// <param name="Seeds">Addresses (<c>host:port</c>) of servers; empty if the file contains them.</param>
/// <param name="ConfigFile">A HOCON file for clients, or null.</param>
/// <param name="Cluster">The cluster's name, which overrides the file; or null.</param>
/// <param name="Timeout">The timeout of a call; null for that of the file or the client's default.</param>
internal sealed record ClientTarget(
    IReadOnlyList<string> Seeds, string? ConfigFile, ClusterId? Cluster, TimeSpan? Timeout)
{
    /// <summary>The group's name, which overrides the file; or null.</summary>
    public GroupName? Group { get; init; }

    /// <summary>The consistency of reads.</summary>
    public ReadConsistency Consistency { get; init; }

    /// <summary>The servers that answer reads; null for the file's setting.</summary>
    public ReadFrom? ReadFrom { get; init; }

    /// <summary>The cluster's name if neither command line nor file has one; null for the usual.</summary>
    public ClusterId? FallbackCluster { get; init; }

    /// <summary>
    /// The name of the cluster that <c>raftakka up</c> creates and that the files in <c>hocon</c> describe.
    /// </summary>
    public static readonly ClusterId DefaultCluster = new("demo");
}
