using RaftAkka.Persistence.Decisions;

namespace RaftAkka.Cluster.Aggregates.Deciding;

/// <summary>
/// A key that is compared by its hash first. Each new request is compared with all that wait at its
/// aggregate, and reading the texts of a full queue took a fifth of an overloaded instance's time.
/// </summary>
internal readonly record struct HashedKey(int Hash, CommandKey Key)
{
    public static HashedKey Of(CommandKey key) => new(key.GetHashCode(), key);
}
