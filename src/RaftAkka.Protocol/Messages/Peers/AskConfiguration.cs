using RaftAkka.Protocol.Membership;

namespace RaftAkka.Protocol.Messages.Peers;

/// <summary>
/// A server has received a message from an unknown server or address, and asks the servers that it trusts for
/// their latest configuration, because it may have missed a membership change. Answered with <see
/// cref="ConfigurationReply"/> if the receiver has a later configuration. A duplicate has no effect.
/// </summary>
/// <param name="Header">Contains the sender's current term.</param>
/// <param name="Index">The index of the sender's latest configuration; 0 if its log has none.</param>
internal sealed record AskConfiguration(MessageHeader Header, LogIndex Index) : IPeerMessage;

/// <summary>
/// The latest configuration in the sender's log, committed or not. The receiver accepts messages from the
/// servers in it, but counts their votes only after its own log contains them. Duplicates and late messages
/// have no effect.
/// </summary>
/// <param name="Header">Contains the sender's current term.</param>
/// <param name="Index">The index of the entry with the configuration.</param>
/// <param name="Members">The configuration, without the removed servers.</param>
internal sealed record ConfigurationReply(MessageHeader Header, LogIndex Index, Configuration Members) : IPeerMessage;
