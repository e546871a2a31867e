namespace RaftAkka.Persistence.Calls;

/// <summary>The recipient of a sharded entity, as <c>orders/42</c>.</summary>
internal readonly record struct EntityRecipient(string ShardType, string EntityId)
{
    /// <summary>The persistence ids that name this entity without a plural, and so take precedence.</summary>
    public string[] LiteralIds => [ToString(), $"{ShardType}-{EntityId}"];

    /// <summary>
    /// The entities that a persistence id stands for if it is named as in the template: <c>order-42</c> is
    /// the entity <c>42</c> of <c>orders</c>. Both parts may have dashes, so each dash gives one.
    /// </summary>
    /// <remarks>
    /// The journal does not store which entity has an id, and an id that merely ends alike may be another
    /// entity's, as <c>invoice-42</c>. So only this naming counts.
    /// </remarks>
    public static IEnumerable<EntityRecipient> Of(string persistenceId)
    {
        for (var at = 0; at < persistenceId.Length - 1 && persistenceId[at] != '/'; at++)
            if (at > 0 && persistenceId[at] == '-')
                yield return new(PluralOf(persistenceId[..at]), persistenceId[(at + 1)..]);
    }

    /// <summary>Whether a persistence id may be this entity's under any naming, as <c>Order|42</c>.</summary>
    /// <remarks>A part of a longer number does not count, so <c>order-1742</c> is never entity 42.</remarks>
    public bool MayHave(string persistenceId)
    {
        for (var (start, end) = (0, EntityId.Length); end <= persistenceId.Length; start++, end++)
        {
            if (persistenceId.AsSpan(start..end).SequenceEqual(EntityId)
                && !SplitsNumber(start) && !SplitsNumber(end))
                return true;
        }

        return false;

        bool SplitsNumber(int at) => at > 0 && at < persistenceId.Length
            && char.IsAsciiDigit(persistenceId[at - 1]) && char.IsAsciiDigit(persistenceId[at]);
    }

    public override string ToString() => $"{ShardType}/{EntityId}";

    private static string PluralOf(string noun) => noun switch
    {
        [.., 's' or 'x' or 'z'] or [.., 'c' or 's', 'h'] => $"{noun}es",
        [.., not ('a' or 'e' or 'i' or 'o' or 'u'), 'y'] => $"{noun[..^1]}ies",
        _ => $"{noun}s",
    };
}
