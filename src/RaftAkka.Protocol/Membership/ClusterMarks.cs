namespace RaftAkka.Protocol.Membership;

/// <summary>
/// What each configuration of a cluster hands on to the next. The marks are stored as ids of removed servers.
/// </summary>
internal readonly record struct ClusterMarks(FoundingId Founding, RecoveryMark Recovery, TokenOffset Tokens)
{
    public const int Count = 3;

    /// <summary>Whether an id has the form of a mark, so that no server can have it.</summary>
    public static bool IsMark(ServerId id) => FromRemoved([id]) != default;

    /// <summary>The first mark of each kind among some ids.</summary>
    public static ClusterMarks FromRemoved(IReadOnlyList<ServerId> ids) => new(
        ids.Select(FoundingId.FromRemoved).FirstOrDefault(id => id != FoundingId.None),
        ids.Select(RecoveryMark.FromRemoved).FirstOrDefault(mark => mark != RecoveryMark.None),
        ids.Select(TokenOffset.FromRemoved).FirstOrDefault(offset => offset != TokenOffset.None));

    public IEnumerable<ServerId> ToRemoved()
    {
        if (Founding != FoundingId.None) yield return Founding.ToRemoved();
        if (Recovery != RecoveryMark.None) yield return Recovery.ToRemoved();
        if (Tokens != TokenOffset.None) yield return Tokens.ToRemoved();
    }
}
