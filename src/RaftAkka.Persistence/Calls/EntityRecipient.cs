namespace RaftAkka.Persistence.Calls;

/// <summary>A sharded entity's recipient name, such as <c>orders/42</c>.</summary>
internal readonly record struct EntityRecipient(string ShardType, string EntityId)
{
    /// <summary>
    /// The entities whose names match a persistence id: <c>order-42</c> suggests the entity <c>42</c> of
    /// <c>orders</c> or of <c>order</c>. Both parts may have dashes, so each dash yields two candidates.
    /// </summary>
    public static IEnumerable<EntityRecipient> CandidatesFor(string persistenceId)
    {
        for (var at = 0; at < persistenceId.Length - 1 && persistenceId[at] != '/'; at++)
        {
            if (at == 0 || persistenceId[at] != '-') continue;

            yield return new(PluralOf(persistenceId[..at]), persistenceId[(at + 1)..]);
            yield return new(persistenceId[..at], persistenceId[(at + 1)..]);
        }
    }

    public override string ToString() => $"{ShardType}/{EntityId}";

    private static string PluralOf(string noun) => noun switch
    {
        [.., 's' or 'x' or 'z'] or [.., 'c' or 's', 'h'] => $"{noun}es",
        [.., not ('a' or 'e' or 'i' or 'o' or 'u'), 'y'] => $"{noun[..^1]}ies",
        _ => $"{noun}s",
    };
}
