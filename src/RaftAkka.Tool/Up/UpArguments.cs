namespace RaftAkka.Tool.Up;

/// <summary>The arguments of <c>raftakka up</c>.</summary>
/// <param name="Nodes">The number of nodes; null for as many as the directory has, or three.</param>
/// <param name="Directory">The directory of the nodes' files and data.</param>
/// <param name="Tls">Whether to create certificates and turn TLS on. A directory with certificates always uses TLS.</param>
internal sealed record UpArguments(int? Nodes, string Directory, bool Tls = false)
{
    /// <summary>Whether each node also serves etcd's API.</summary>
    public bool Etcd { get; init; }

    /// <summary>The address of the live page; null for a free port on loopback.</summary>
    public string? Http { get; init; }
}
