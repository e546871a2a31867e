namespace RaftAkka.Protocol.Messages.Clients;

/// <summary>
/// Requests a snapshot from a server's <c>sessions</c> actor. Answered with <see cref="SnapshotTaken"/> once
/// it is durable. One snapshot answers all requests that arrive meanwhile. If no entry was applied since the
/// last snapshot, that one is the answer.
/// </summary>
/// <param name="Cluster">
/// The expected cluster. A server of another one answers with <see cref="ClientRefused"/>.
/// </param>
/// <param name="Group">The Raft group.</param>
internal sealed record TakeSnapshot(ClusterId Cluster, GroupName Group) : IClusterRequest
{
    /// <summary>
    /// If set, requests one step of a purge instead of a snapshot. The purge covers all data deleted by
    /// entries up to this index. The client repeats the request until the server is done.
    /// </summary>
    internal LogIndex? PurgesThrough { get; init; }
}

/// <summary>The result of <see cref="TakeSnapshot"/>.</summary>
/// <param name="Server">The server.</param>
/// <param name="Index">The last index in the snapshot; 0 if it failed.</param>
/// <param name="Problem">Why the snapshot failed, for the user; empty if it succeeded.</param>
internal sealed record SnapshotTaken(ServerId Server, LogIndex Index, string Problem) : IClientReply
{
    /// <summary>
    /// Whether the purge is done; null if no purge was requested. For a purge, <c>Index</c> is the last
    /// applied index.
    /// </summary>
    internal bool? IsPurged { get; init; }
}
