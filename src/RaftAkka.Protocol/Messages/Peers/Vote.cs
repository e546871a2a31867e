using RaftAkka.Protocol.Membership;

namespace RaftAkka.Protocol.Messages.Peers;

/// <summary>A candidate requests a vote in the header's term (§5.2). A duplicate has no effect.</summary>
/// <param name="Header">Contains the term of the election.</param>
/// <param name="LastLog">The candidate's last entry; which the voter compares with its own (§5.4.1).</param>
internal sealed record RequestVote(MessageHeader Header, EntryId LastLog) : IPeerMessage
{
    /// <summary>
    /// Whether the previous leader has told the candidate to campaign. A voter then grants its vote even if
    /// it hears that leader, which no longer relies on vote leases.
    /// </summary>
    public bool IsTransfer { get; init; }

    /// <summary>As in <see cref="RequestPreVote.Bootstrap"/>.</summary>
    public Configuration? Bootstrap { get; init; }

    /// <summary>As in <see cref="RequestPreVote.RestoredFrom"/>.</summary>
    public uint RestoredFrom { get; init; }
}

/// <summary>
/// The answer to <see cref="RequestVote"/>, sent after the vote is durable. Counted once per voter.
/// </summary>
/// <param name="Header">Contains the voter's current term.</param>
/// <param name="Granted">Whether the voter has voted for the candidate in this term.</param>
internal sealed record VoteReply(MessageHeader Header, bool Granted) : IPeerMessage
{
    /// <summary>
    /// From a doubtful voter that has voted for the candidate: the last term whose entries it may have lost.
    /// Otherwise 0. Such a voter sets <see cref="Granted"/> only if the candidate's log is at least as up to
    /// date as anything that the voter may have lost.
    /// </summary>
    internal Term Doubt { get; init; }

    /// <summary>
    /// The server that has asked. A reply goes to an address, where another generation of that id may run by
    /// then. Null from release 0.8.0.
    /// </summary>
    internal ServerId? Candidate { get; init; }

    /// <summary>Whether the voter has voted for the candidate, whether or not it is doubtful.</summary>
    internal bool Supports => Granted || Doubt != Term.Zero;
}
