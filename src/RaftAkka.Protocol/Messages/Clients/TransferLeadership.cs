using RaftAkka.Protocol.Membership;

namespace RaftAkka.Protocol.Messages.Clients;

/// <summary>
/// Requests a leadership transfer (dissertation §3.10) from a server's <c>sessions</c> actor. Answered with
/// <see cref="LeadershipTransferred"/> or <see cref="LeadershipNotTransferred"/>.
/// </summary>
/// <param name="Cluster">
/// The expected cluster. A server of another one answers with <see cref="ClientRefused"/>.
/// </param>
/// <param name="Group">The Raft group.</param>
/// <param name="Id">The client's number for the request, which is returned with the answer.</param>
/// <param name="Target">The next leader; null to let the current one choose.</param>
internal sealed record TransferLeadership(ClusterId Cluster, GroupName Group, long Id, ServerId? Target) : IClusterRequest;

/// <summary>
/// The server has told the target to campaign, and no longer leads. An election determines the next leader.
/// </summary>
/// <param name="Id">The request's number.</param>
/// <param name="Target">The target.</param>
internal sealed record LeadershipTransferred(long Id, ServerId Target) : IClientReply;

/// <summary>The server has not transferred leadership.</summary>
/// <param name="Id">The request's number.</param>
/// <param name="Facts">The reason, for the user; empty if the server does not lead.</param>
/// <param name="View">The leader to ask instead, if it is known.</param>
internal sealed record LeadershipNotTransferred(long Id, string Facts, ClusterView View) : IClientReply;
