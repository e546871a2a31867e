using RaftAkka.Protocol.Membership;

namespace RaftAkka.Protocol.Messages.Clients;

/// <summary>
/// A client asks a follower for its term, while it sends queries to the leader. The follower is then a
/// witness of that attempt. Only for servers with <see cref="ClientConnected.SupportsWitnesses"/>. Answered
/// with <see cref="TermReply"/>, and so is a duplicate.
/// </summary>
/// <param name="Batch">The number of the attempt at the leader.</param>
internal sealed record AskTerm(long Batch) : IClientRequest;

/// <summary>A server's term and disk id, read after the client sent its <c>AskTerm</c>.</summary>
/// <param name="Batch">The number in the question. The reply proves nothing for any other attempt.</param>
/// <param name="Server">The answering server.</param>
/// <param name="Term">
/// Its term; 0 if it has not recovered its log, is refused by the cluster, or is the leader.
/// </param>
/// <param name="Disk">The disk with its log.</param>
internal sealed record TermReply(long Batch, ServerId Server, Term Term, DiskId Disk) : IClientReply;
