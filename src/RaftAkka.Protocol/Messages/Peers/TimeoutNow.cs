namespace RaftAkka.Protocol.Messages.Peers;

/// <summary>
/// The leader transfers leadership: the receiver has all of the leader's entries, and must campaign at once
/// (dissertation §3.10). Not answered. Ignored if the sender is not the leader of the receiver's term.
/// </summary>
/// <param name="Header">Contains the leader's term.</param>
internal sealed record TimeoutNow(MessageHeader Header) : IPeerMessage;
