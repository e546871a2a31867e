namespace RaftAkka.Protocol.Messages.Peers;

/// <summary>
/// A follower asks its leader for a read index: the entry that it must have applied before it may answer its
/// waiting queries (dissertation §6.4). One request serves all of them. Answered with <see
/// cref="ReadIndexReply"/> or <see cref="ReadIndexRefused"/>. A duplicate has no effect.
/// </summary>
/// <param name="Header">Contains the follower's term.</param>
/// <param name="Id">The number of the request, which is returned with the answer.</param>
internal sealed record AskReadIndex(MessageHeader Header, ReadId Id) : IPeerMessage;

/// <summary>
/// The read index: the commit index of a leader that certainly had no successor when the request was sent.
/// It answers this request and all earlier ones of the follower. Duplicates and late messages have no effect.
/// </summary>
/// <param name="Header">Contains the leader's term.</param>
/// <param name="Id">The number of the request.</param>
/// <param name="Index">
/// The read index. A server that has applied it reflects everything that was acknowledged before the request.
/// </param>
internal sealed record ReadIndexReply(MessageHeader Header, ReadId Id, LogIndex Index) : IPeerMessage
{
    /// <summary>The end of the leader's log, which a doubtful follower must reach.</summary>
    internal LogIndex LastIndex { get; init; }
}

/// <summary>The server does not lead, or has lost its leadership.</summary>
/// <param name="Header">Contains the sender's term.</param>
/// <param name="Id">The number of the request.</param>
internal sealed record ReadIndexRefused(MessageHeader Header, ReadId Id) : IPeerMessage;
