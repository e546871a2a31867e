using RaftAkka.Protocol.Membership;

namespace RaftAkka.Protocol.Messages.Peers;

/// <summary>
/// A server that no longer hears its leader asks whether it could win an election, before it starts a new
/// term (dissertation §9.6). The request changes nothing at the receiver; a duplicate has no effect.
/// </summary>
/// <param name="Header">Contains the sender's current term, not the proposed one.</param>
/// <param name="ProposedTerm">The term that the sender would campaign for.</param>
/// <param name="LastLog">The sender's last entry; which the voter compares with its own (§5.4.1).</param>
internal sealed record RequestPreVote(MessageHeader Header, Term ProposedTerm, EntryId LastLog) : IPeerMessage
{
    /// <summary>
    /// During bootstrap: the members in the sender's settings. A server with other settings refuses. Null if
    /// the sender's log has the members.
    /// </summary>
    public Configuration? Bootstrap { get; init; }

    /// <summary>
    /// During bootstrap: the checksum of the backup from which the sender was restored; otherwise 0. Servers
    /// restored from different backups refuse each other, because their states differ.
    /// </summary>
    public uint RestoredFrom { get; init; }
}

/// <summary>
/// The answer to <see cref="RequestPreVote"/>. It does not commit the voter to anything. Counted once per
/// voter.
/// </summary>
/// <param name="Header">Contains the voter's current term.</param>
/// <param name="ProposedTerm">The proposed term in the request.</param>
/// <param name="Granted">Whether the voter hears no leader and would vote for the sender of the request.</param>
internal sealed record PreVoteReply(MessageHeader Header, Term ProposedTerm, bool Granted) : IPeerMessage
{
    /// <summary>As in <see cref="VoteReply.Doubt"/>.</summary>
    internal Term Doubt { get; init; }

    /// <summary>As in <see cref="VoteReply.Candidate"/>.</summary>
    internal ServerId? Candidate { get; init; }

    /// <summary>As in <see cref="VoteReply.Supports"/>.</summary>
    internal bool Supports => Granted || Doubt != Term.Zero;
}
