namespace RaftAkka.Protocol.Messages.Peers;

/// <summary>
/// The leader asks a follower for the digest of its state. A duplicate gets the same
/// <see cref="DigestReply"/>.
/// </summary>
/// <param name="Header">Contains the leader's term.</param>
/// <param name="Round">The number of the comparison within the term.</param>
/// <param name="Index">The last entry that the state must include.</param>
internal sealed record AskDigest(MessageHeader Header, long Round, LogIndex Index) : IPeerMessage;

/// <summary>A server's digest, or why it has none. Duplicates and late messages have no effect.</summary>
internal sealed record DigestReply(MessageHeader Header, long Round, Digest Digest) : IPeerMessage;

/// <summary>
/// The leader tells a follower the result of a comparison. It has no effect unless the follower still has
/// the state that it digested in this round.
/// </summary>
/// <param name="Header">Contains the leader's term.</param>
/// <param name="Round">The number of the comparison within the term.</param>
/// <param name="State">The verdict.</param>
/// <param name="Remark">Which servers the follower's state differs from, or why it was not compared.</param>
/// <param name="IsConfirmed">Whether enough servers agree that a copied state may outvote others.</param>
internal sealed record DigestVerdict(
    MessageHeader Header, long Round, ReplicaState State, string Remark, bool IsConfirmed) : IPeerMessage;

/// <summary>The digest of a server's state, or why there is none.</summary>
internal sealed record Digest
{
    /// <summary>A hash of the format's name. Digests of different formats cannot be compared.</summary>
    public string Format { get; init; } = "";

    /// <summary>The hash of the state's bytes; empty if there is a <see cref="Problem"/>.</summary>
    public string Hash { get; init; } = "";

    /// <summary>A hash that ignores the order of the bytes; empty if the format is canonical.</summary>
    public string UnorderedHash { get; init; } = "";

    /// <summary>Whether the state comes from a peer's snapshot, and no comparison has confirmed it.</summary>
    public bool IsCopy { get; init; }

    /// <summary>Why there is no hash.</summary>
    public string Problem { get; init; } = "";

    /// <summary>Whether the problem may be gone in a moment.</summary>
    public bool IsTemporary { get; init; }

    public bool HasHash => Hash.Length > 0;

    public static Digest None(string problem) => new() { Problem = problem };

    public static Digest NotNow(string problem) => new() { Problem = problem, IsTemporary = true };
}
