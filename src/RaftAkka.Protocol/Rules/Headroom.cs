namespace RaftAkka.Protocol.Rules;

/// <summary>
/// Upper limits for terms and indexes. No cluster can reach them by counting, so a greater number is forged
/// or damaged. Below these limits the next term and index can always be sent, so that no accepted number
/// makes a server's own next message invalid.
/// </summary>
internal static class Headroom
{
    /// <summary>The maximum term that a server accepts and campaigns for: 2^59.</summary>
    public const long TermMax = 1L << 59;

    /// <summary>
    /// The maximum difference between a message's term and the receiver's: 2^32, which is a hundred elections
    /// per second for more than a year. This includes a new server, in term 0: with a term that is further away, it could
    /// no longer talk to the other servers.
    /// </summary>
    public const long TermJumpMax = 1L << 32;

    /// <summary>The maximum index of an entry: 2^56.</summary>
    public const long IndexMax = 1L << 56;

    /// <summary>
    /// The maximum index of a snapshot's last entry: 2^55. It leaves room for as many entries after the
    /// snapshot as before it.
    /// </summary>
    public const long SnapshotIndexMax = 1L << 55;

    /// <summary>Whether a cluster can reach this term.</summary>
    public static bool IsPossible(Term term) => term.Value is >= 0 and <= TermMax;

    /// <summary>Whether a log can end with this entry. Either both numbers are zero, or neither.</summary>
    public static bool IsPossible(EntryId last) =>
        IsPossible(last.Term) && last.Index.Value is >= 0 and <= IndexMax && (last.Term == Term.Zero) == (last.Index == LogIndex.Zero);

    /// <summary>Whether a server in one term can receive a message with another.</summary>
    /// <param name="current">The receiver's term.</param>
    /// <param name="heard">The term of the message.</param>
    public static bool IsPossibleAfter(Term current, Term heard) =>
        IsPossible(heard) && heard.Value - current.Value <= TermJumpMax;
}
