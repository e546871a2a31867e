using RaftAkka.Client;
using RaftAkka.KeyValue.Data;
using RaftAkka.KeyValue.Wire;

namespace RaftAkka.KeyValue;

// Leases.
public sealed partial class KeyValueClient
{
    /// <summary>The source of lease ids. A simulation replaces it, so that a seed repeats.</summary>
    internal Random LeaseIds { get; init; } = Random.Shared;

    /// <summary>
    /// Returns a client, on the same connection, whose leases only hold keys with a prefix. It does not see leases that can hold other
    /// keys. A client whose certificate is limited to certain keys needs this, because revoking a lease deletes its keys.
    /// </summary>
    /// <param name="prefix">The prefix, of up to 256 bytes. It is not added to keys.</param>
    /// <exception cref="ArgumentOutOfRangeException">The prefix is too long.</exception>
    public KeyValueClient WithLeasePrefix(ReadOnlyMemory<byte> prefix)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(prefix.Length, KeyValueLimits.LeasePrefixBytesMax);
        return new KeyValueClient(_raft, _reads, prefix.ToArray()) { LeaseIds = LeaseIds };
    }

    IKeyValueClient IKeyValueClient.WithLeasePrefix(ReadOnlyMemory<byte> prefix) => WithLeasePrefix(prefix);

    /// <summary>
    /// Creates a lease. When it expires, the store deletes its keys in one revision. It never expires before its time to live has passed
    /// since this call began, and time without a leader does not count. To have it renewed, use a <see cref="LeaseKeeper"/>.
    /// </summary>
    /// <remarks>
    /// While leases exist, the leader logs the time: from once per second to once per heartbeat. Each such
    /// entry expires about 10,000 leases and keys. Expiry waits while the leader refuses commands as busy.
    /// </remarks>
    /// <param name="timeToLive">How long the lease lasts without a renewal: 100 ms to 365 days.</param>
    /// <param name="id">The id. Never use one twice: its former holder would renew the new lease. Default: a random one.</param>
    /// <param name="timeout">The time limit; null for the client's default.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <exception cref="ArgumentOutOfRangeException">The time to live is beyond its limits.</exception>
    /// <exception cref="KeyValueRefusedException">The id is in use, or the store has too many leases.</exception>
    public async Task<LeaseId> GrantLeaseAsync(
        TimeSpan timeToLive, LeaseId id = default, TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(timeToLive, KeyValueLimits.TimeToLiveMin);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(timeToLive, KeyValueLimits.TimeToLiveMax);

        // A counter in the store would repeat ids after a restore from a backup.
        if (id.IsNone) id = new LeaseId(LeaseIds.NextInt64(1, long.MaxValue));
        var reply = await ExecuteAsync(new GrantLease(id, timeToLive), timeout, cancellationToken).ConfigureAwait(false);
        return ReplyReader.Revision(Done(reply, "a lease grant")) is null ? throw NoAnswerTo("a lease grant") : id;
    }

    /// <summary>
    /// Restarts the time to live of leases, with one command for all of them. Count the new time from the start of this call, not from
    /// its end: the answer may be old.
    /// </summary>
    /// <param name="leases">Up to 100,000 leases.</param>
    /// <param name="timeout">The time limit; null for the client's default.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>The leases that no longer exist. All others are renewed.</returns>
    /// <exception cref="ArgumentOutOfRangeException">There are too many leases.</exception>
    public async Task<IReadOnlyList<LeaseId>> RenewLeasesAsync(
        IReadOnlyCollection<LeaseId> leases, TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(leases);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(leases.Count, KeyValueLimits.RenewalsMax);
        var reply = await ExecuteAsync(new RenewLeases(leases), timeout, cancellationToken).ConfigureAwait(false);
        return LeaseCodec.ReadMissing(Done(reply, "a renewal")) ?? throw NoAnswerTo("a renewal");
    }

    /// <summary>
    /// Ends a lease if it exists, and deletes its keys in one revision. Its holder only notices this with its next renewal.
    /// </summary>
    /// <param name="lease">The lease.</param>
    /// <param name="timeout">The time limit; null for the client's default.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>Whether the lease existed, and the store's revision afterwards.</returns>
    public Task<DeleteResult> RevokeLeaseAsync(LeaseId lease, TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        DecodingCalls.DecodeAsync(default, ExecuteAsync(new RevokeLease(lease), timeout, cancellationToken), DecodeDelete);

    /// <summary>Reads a lease with one page of its keys: up to 10,000 keys and 512 KiB.</summary>
    /// <param name="lease">The lease.</param>
    /// <param name="afterKey">The last key of the previous page; empty for the first page.</param>
    /// <param name="timeout">The time limit; null for the client's default.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>The lease; null if it does not exist.</returns>
    public async Task<LeaseDetails?> GetLeaseAsync(
        LeaseId lease, ReadOnlyMemory<byte> afterKey = default, TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        Check.From(afterKey);
        var reply = await QueryAsync(new GetLease(lease, afterKey.ToArray()), timeout, cancellationToken).ConfigureAwait(false);
        return LeaseCodec.TryReadDetails(Done(reply, "a lease query"), out var details) ? details : throw NoAnswerTo("a lease query");
    }

    /// <summary>Reads one page of the leases, sorted by their ids. A page with fewer than 10,000 leases is the last one.</summary>
    /// <param name="after">The last lease of the previous page; none for the first page.</param>
    /// <param name="timeout">The time limit; null for the client's default.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    public async Task<IReadOnlyList<LeaseInfo>> ListLeasesPageAsync(
        LeaseId after = default, TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        var reply = await QueryAsync(new ListLeases(after), timeout, cancellationToken).ConfigureAwait(false);
        return LeaseCodec.ReadPage(Done(reply, "a list of leases")) ?? throw NoAnswerTo("a list of leases");
    }

    private Task<ReadOnlyMemory<byte>> ExecuteAsync(LeaseRequest request, TimeSpan? timeout, CancellationToken cancellationToken) =>
        request is RenewLeases or RevokeLease
            ? _raft.ExecuteUrgentlyAsync(Request.Leasing(request, _leasePrefix), timeout, cancellationToken)
            : _raft.ExecuteAsync(Request.Leasing(request, _leasePrefix), timeout, cancellationToken);

    private Task<ReadOnlyMemory<byte>> QueryAsync(LeaseRequest request, TimeSpan? timeout, CancellationToken cancellationToken) =>
        _raft.QueryAsync(Request.Leasing(request, _leasePrefix), _reads, timeout, cancellationToken);
}
