namespace RaftAkka.Protocol.Membership;

/// <summary>The leader and the members of the cluster, as one server sees them.</summary>
/// <param name="Term">
/// The server's term. Of two views, the one with the later term has the more recent leader.
/// </param>
/// <param name="Leader">The leader; null if it is unknown.</param>
/// <param name="Members">The servers and their addresses.</param>
public sealed record ClusterView(Term Term, ServerId? Leader, IReadOnlyList<MemberAddress> Members)
{
    /// <summary>A view without a leader or members.</summary>
    public static readonly ClusterView Empty = new(Term.Zero, null, []);

    /// <summary>
    /// The index of the entry with the members; 0 if they come from the settings. A server that is behind or
    /// was removed may still list removed members. Of two followers' views, the one with the greater index is
    /// more recent.
    /// </summary>
    public LogIndex MembersIndex { get; init; }

    /// <summary>The cluster's founding id, as far as the server knows it; null from releases up to 0.2.0.</summary>
    internal FoundingId? Founding { get; init; }

    /// <inheritdoc cref="Generations.Resolve"/>
    internal ServerId Resolve(ServerId id) => Generations.Resolve(id, Members.Select(member => member.Server));
}
