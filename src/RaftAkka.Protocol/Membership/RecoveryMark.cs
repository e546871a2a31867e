using System.Globalization;

namespace RaftAkka.Protocol.Membership;

/// <summary>
/// The latest <c>raftakka recover</c> in a cluster's history. Of two clusters with one founding id, the one
/// with the earlier mark is the side that the operator has declared lost. Members alone do not show that: to
/// a volume from before the cluster grew, the healthy cluster looks like an old majority.
/// </summary>
/// <param name="Term">The term of the entry that the recovery wrote; 0 if there was none.</param>
internal readonly record struct RecoveryMark(Term Term)
{
    public static readonly RecoveryMark None;

    private const string Prefix = "recovered.in.term.";

    public bool IsLaterThan(RecoveryMark other) => Term > other.Term;

    /// <summary>The mark as it is stored, for the reason in <see cref="FoundingId.ToRemoved"/>.</summary>
    public ServerId ToRemoved() => new(Prefix + Term.Value.ToString(CultureInfo.InvariantCulture));

    /// <summary>The reverse of <see cref="ToRemoved"/>; none for the id of a server.</summary>
    public static RecoveryMark FromRemoved(ServerId id) =>
        id.Value.StartsWith(Prefix, StringComparison.Ordinal)
        && long.TryParse(id.Value[Prefix.Length..], NumberStyles.None, null, out var term)
        && new RecoveryMark(new Term(term)) is var mark && mark.ToRemoved() == id
            ? mark
            : None;
}
