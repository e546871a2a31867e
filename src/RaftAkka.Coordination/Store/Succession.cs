using RaftAkka.KeyValue;
using RaftAkka.KeyValue.Data;

namespace RaftAkka.Coordination.Store;

/// <summary>
/// Lets a restarted node end the leases of its dead predecessors. A node marks each of its leases with a key
/// that names its place and this start, and that ends with the lease.
/// </summary>
/// <param name="store">The store.</param>
/// <param name="prefix">The prefix of the leases' keys.</param>
/// <param name="place">The node's <see cref="DirectoryProof.Place"/>; null if it has no proof.</param>
internal sealed class Succession(IKeyValueClient store, string prefix, string? place)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(3);

    // Bounds the calls in flight, because a node may have had thousands of shards.
    private const int RevocationsMax = 256;

    // No lease has such a key, because names that begin with # are hashed.
    private readonly string _folder = $"{prefix}#place/{place}/";
    private readonly string _start = $"{Guid.NewGuid():N}/";

    /// <summary>The operations that mark a lease as this node's. Add them to the first put with it.</summary>
    public Operation[] Mark(LeaseId lease) =>
        place is null ? [] : [Operation.Put($"{_folder}{_start}{lease.Value:x}", "", lease)];

    /// <summary>Revokes the leases that earlier nodes in this place have marked. Safe to repeat.</summary>
    /// <returns>Those leases.</returns>
    public async Task<IReadOnlyList<LeaseId>> EndPredecessorsAsync()
    {
        if (place is null) return [];

        var leases = await store.ListAsync(_folder, timeout: Timeout)
            .Where(mark => !mark.KeyText.StartsWith(_folder + _start, StringComparison.Ordinal))
            .Select(mark => mark.Lease).ToListAsync().ConfigureAwait(false);
        foreach (var batch in leases.Chunk(RevocationsMax))
            await Task.WhenAll(batch.Select(lease => store.RevokeLeaseAsync(lease, Timeout)))
                .ConfigureAwait(false);
        return leases;
    }
}
