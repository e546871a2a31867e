namespace RaftAkka.Persistence.Calls;

/// <summary>How a class of aggregates derives its persistence ids and its recipients from its ids.</summary>
internal sealed record AggregateNaming(string IdPrefix, string Region)
{
    private string[] LongerPrefixes { get; init; } = [];

    /// <summary>
    /// Returns a copy that takes the other classes' prefixes into account. If several prefixes match a
    /// persistence id, the id belongs to the class with the longest one.
    /// </summary>
    public AggregateNaming Among(IEnumerable<string> prefixes) => this with
    {
        LongerPrefixes = [.. prefixes.Where(one => IsUnder(one, IdPrefix)).OrderBy(one => -one.Length)],
    };

    /// <summary>
    /// The longer prefix of another class that owns this id's persistence id; null if there is none.
    /// </summary>
    public string? FindLongerPrefix(string id) =>
        Array.Find(LongerPrefixes, prefix => IsUnder(IdPrefix + id, prefix));

    /// <summary>
    /// The aggregate that owns a persistence id; null if the id does not belong to this class.
    /// </summary>
    public EntityRecipient? OwnerOf(string persistenceId) =>
        IsUnder(persistenceId, IdPrefix) && persistenceId[IdPrefix.Length..] is var id
        && FindLongerPrefix(id) is null
            ? new EntityRecipient(Region, id)
            : null;

    private static bool IsUnder(string text, string prefix) =>
        text.Length > prefix.Length && text.StartsWith(prefix, StringComparison.Ordinal);
}
