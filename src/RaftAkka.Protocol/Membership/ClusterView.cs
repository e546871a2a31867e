namespace RaftAkka.Protocol.Membership;

/// <summary>The leader and the members of the cluster, as one server sees them.</summary>
/// <param name="Term">
/// The server's term. Of two views, the one with the later term has the more recent leader.
/// </param>
/// <param name="Leader">The leader; null if it is unknown.</param>
/// <param name="Members">
/// The servers and their addresses. A server that may run on a copy of a directory leaves out those whose
/// addresses may belong to the original.
/// </param>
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

    /// <summary>The members whose addresses the server withholds, and that <see cref="Members"/> lacks.</summary>
    internal IReadOnlyList<RosterEntry> Withheld { get; init; } = [];

    /// <summary>
    /// All members. Use this to count them or to ask who is one, and <see cref="Members"/> only to reach them.
    /// </summary>
    internal IEnumerable<RosterEntry> Roster =>
        Members.Select(member => new RosterEntry(member.Server, member.Role)).Concat(Withheld);

    /// <inheritdoc cref="Generations.Resolve"/>
    internal ServerId Resolve(ServerId id) => Generations.Resolve(id, Roster.Select(member => member.Server));
}
