namespace RaftAkka.Persistence.Calls;

/// <summary>How a class of aggregates derives its persistence ids and its recipients from its ids.</summary>
internal sealed record AggregateNaming(string IdPrefix, string Region)
{
    /// <summary>Makes the wait of an erase for the aggregate with an id; null for no wait.</summary>
    public Func<string, IEraseWait>? NewEraseWait { get; init; }

    /// <summary>The aggregate that has a persistence id; null if none of this class has it.</summary>
    public EntityRecipient? OwnerOf(string persistenceId) =>
        persistenceId.Length > IdPrefix.Length && persistenceId.StartsWith(IdPrefix, StringComparison.Ordinal)
            ? new EntityRecipient(Region, persistenceId[IdPrefix.Length..])
            : null;
}
