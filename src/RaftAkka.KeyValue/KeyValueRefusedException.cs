using RaftAkka.Actors;
using RaftAkka.KeyValue.Data;

namespace RaftAkka.KeyValue;

/// <summary>Why the store refused a request.</summary>
public enum KeyValueRefusal
{
    /// <summary>
    /// The requested revision is no longer in the history. Read the current state, and continue from its revision.
    /// </summary>
    Compacted,

    /// <summary>
    /// The store has not reached the requested revision. With <see cref="Protocol.ReadConsistency.Stale"/>, this can happen if the
    /// server that answered is behind.
    /// </summary>
    FutureRevision,

    /// <summary>
    /// The store has reached <see cref="KeyValueSettings.StoreBytesMax"/>, or by default what the voters' memory holds. Reads,
    /// deletes, and changes that add no data still work. As soon as deletes have made room, the store grows again.
    /// </summary>
    StoreFull,

    /// <summary>
    /// The request compares, sorts, filters or deletes ranges with more than <see cref="KeyValueLimits.ScannedEntriesMax"/>
    /// entries together. Use smaller ranges.
    /// </summary>
    TooManyEntries,

    /// <summary>The lease has expired, was revoked, or was never granted.</summary>
    LeaseNotFound,

    /// <summary>Another lease has the requested id.</summary>
    LeaseExists,

    /// <summary>The store has <see cref="KeyValueLimits.LeasesMax"/> leases.</summary>
    TooManyLeases,

    /// <summary>The lease has <see cref="KeyValueLimits.LeaseKeysMax"/> keys.</summary>
    LeaseFull,

    /// <summary>The key does not start with the lease's prefix (<see cref="IKeyValueClient.WithLeasePrefix"/>).</summary>
    KeyOutsideLease,
}

/// <summary>The store refused a request for a reason that the caller can deal with. Nothing was changed.</summary>
public sealed class KeyValueRefusedException : Exception, IRefusal
{
    /// <summary>Creates a refusal, for example for a probe that plays the store.</summary>
    public KeyValueRefusedException(KeyValueRefusal reason, string message) : base(message) => Reason = reason;

    /// <summary>The reason.</summary>
    public KeyValueRefusal Reason { get; }

    /// <summary>
    /// With <see cref="KeyValueRefusal.Compacted"/>, where the history begins: a refused read can have this revision instead,
    /// and a refused watch can begin with the next one. Otherwise 0.
    /// </summary>
    public long CompactedRevision { get; init; }

    internal static KeyValueRefusedException Compacted(long earliest) => new(
        KeyValueRefusal.Compacted,
        $"The requested revision was compacted: the history begins at revision {earliest}. Nothing was read. "
        + $"Read the current state, or revision {earliest} or later. A watch can begin at revision {earliest + 1}.")
    {
        CompactedRevision = earliest,
    };

    internal static KeyValueRefusedException FutureRevision() => new(
        KeyValueRefusal.FutureRevision,
        "The store has not reached the requested revision. Nothing was done. "
        + "Use a revision that the store returned, and linearizable reads.");

    internal static KeyValueRefusedException TooManyEntries() => new(
        KeyValueRefusal.TooManyEntries,
        $"The request would compare, sort, filter or delete more than {KeyValueLimits.ScannedEntriesMax} entries, so the store "
        + "refused it. Nothing was changed. Use smaller ranges.");

    internal static KeyValueRefusedException StoreFull(string request) => new(
        KeyValueRefusal.StoreFull,
        $"The store is full, so it refused {request}. Nothing was changed. "
        + "Delete keys, or raise the limit of the store's size (StoreBytesMax). By default, the limit follows the memory "
        + "of the smallest voter: see 'raftakka store show'.");

    internal static KeyValueRefusedException LeaseNotFound() => new(
        KeyValueRefusal.LeaseNotFound,
        "The lease does not exist: it has expired, was revoked, or was never granted. Nothing was changed. Grant a new lease.");

    internal static KeyValueRefusedException LeaseExists() => new(
        KeyValueRefusal.LeaseExists, "Another lease has the requested id. Nothing was granted. Leave out the id to get a random one.");

    internal static KeyValueRefusedException TooManyLeases() => new(
        KeyValueRefusal.TooManyLeases,
        $"The store has {KeyValueLimits.LeasesMax} leases, which is the maximum. Nothing was granted. "
        + "Revoke unused leases, or attach several keys to one lease.");

    internal static KeyValueRefusedException LeaseFull() => new(
        KeyValueRefusal.LeaseFull,
        $"The lease has reached the maximum of {KeyValueLimits.LeaseKeysMax} keys. Nothing was changed. Use several leases.");

    internal static KeyValueRefusedException KeyOutsideLease() => new(
        KeyValueRefusal.KeyOutsideLease,
        "The key does not start with the prefix that its lease was granted for. Nothing was changed. "
        + "Grant a lease for a prefix of this key.");
}
