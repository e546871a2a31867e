namespace RaftAkka.Protocol.Messages.Clients;

/// <summary>
/// Asks the leader to compare the states of all servers. The client repeats it until it gets <see
/// cref="ReplicasVerified"/>; a duplicate joins the work in progress. Other servers ignore it.
/// </summary>
/// <param name="Cluster">The expected cluster.</param>
/// <param name="Group">The Raft group.</param>
/// <param name="Repair">The server that gets the leader's state if it is outvoted; null for none.</param>
/// <param name="Force">Whether it also gets that state if no majority proves the leader right.</param>
internal sealed record VerifyReplicas(ClusterId Cluster, GroupName Group, ServerId? Repair, bool Force)
    : IClusterRequest;

/// <summary>The result of <see cref="VerifyReplicas"/>.</summary>
/// <param name="Comparison">The last comparison.</param>
/// <param name="Problem">Why the repair was refused or has failed; otherwise empty.</param>
internal sealed record ReplicasVerified(ReplicaComparison Comparison, string Problem) : IClientReply;
