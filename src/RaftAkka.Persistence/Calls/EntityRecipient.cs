namespace RaftAkka.Persistence.Calls;

/// <summary>The recipient of a sharded entity, as <c>orders/42</c>.</summary>
internal readonly record struct EntityRecipient(string ShardType, string EntityId)
{
    /// <summary>
    /// The entities that may have a persistence id, by the template's naming: <c>order-42</c> suggests the
    /// entity <c>42</c> of <c>orders</c>. Both parts may have dashes, so each dash gives one.
    /// </summary>
    /// <remarks>The journal does not store which entity has an id. Only the entity can confirm it.</remarks>
    public static IEnumerable<EntityRecipient> CandidatesFor(string persistenceId) =>
        AggregateCandidatesFor(persistenceId).Select(one => one with { ShardType = PluralOf(one.ShardType) });

    /// <summary>
    /// The aggregates that may have a persistence id, by their default naming: <c>wallet-ann</c> suggests the
    /// aggregate <c>ann</c> of the region <c>wallet</c>.
    /// </summary>
    public static IEnumerable<EntityRecipient> AggregateCandidatesFor(string persistenceId)
    {
        for (var at = 0; at < persistenceId.Length - 1 && persistenceId[at] != '/'; at++)
            if (at > 0 && persistenceId[at] == '-')
                yield return new(persistenceId[..at], persistenceId[(at + 1)..]);
    }

    public override string ToString() => $"{ShardType}/{EntityId}";

    private static string PluralOf(string noun) => noun switch
    {
        [.., 's' or 'x' or 'z'] or [.., 'c' or 's', 'h'] => $"{noun}es",
        [.., not ('a' or 'e' or 'i' or 'o' or 'u'), 'y'] => $"{noun[..^1]}ies",
        _ => $"{noun}s",
    };
}
