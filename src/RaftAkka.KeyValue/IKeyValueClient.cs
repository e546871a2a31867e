using RaftAkka.KeyValue.Data;
using RaftAkka.Protocol;

namespace RaftAkka.KeyValue;

/// <summary>
/// Reads and changes the key-value store of a cluster: the methods of <see cref="KeyValueClient"/>, which describes their
/// promises and errors. Fake it to test code that uses the store. <see cref="KeyValueClientExtensions"/> adds the methods for
/// text, which end in these, so a fake needs none of its own for them.
/// </summary>
public partial interface IKeyValueClient
{
    /// <inheritdoc cref="KeyValueClient.WithReads"/>
    IKeyValueClient WithReads(ReadConsistency consistency);

    /// <inheritdoc cref="KeyValueClient.PutAsync(ReadOnlyMemory{byte}, ReadOnlyMemory{byte}, TimeSpan?, CancellationToken)"/>
    Task<KeyVersion> PutAsync(
        ReadOnlyMemory<byte> key, ReadOnlyMemory<byte> value,
        TimeSpan? timeout = null, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="KeyValueClient.GetAsync(ReadOnlyMemory{byte}, TimeSpan?, CancellationToken)"/>
    Task<KeyValueEntry?> GetAsync(
        ReadOnlyMemory<byte> key, TimeSpan? timeout = null, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="KeyValueClient.DeleteAsync(ReadOnlyMemory{byte}, TimeSpan?, CancellationToken)"/>
    Task<DeleteResult> DeleteAsync(
        ReadOnlyMemory<byte> key, TimeSpan? timeout = null, CancellationToken cancellationToken = default);

    /// <inheritdoc
    ///   cref="KeyValueClient.CompareAndSwapAsync(ReadOnlyMemory{byte}, byte[], ReadOnlyMemory{byte}, TimeSpan?,
    ///   CancellationToken)"/>
    Task<CompareAndSwapResult> CompareAndSwapAsync(
        ReadOnlyMemory<byte> key, byte[]? expected, ReadOnlyMemory<byte> value,
        TimeSpan? timeout = null, CancellationToken cancellationToken = default);

    /// <inheritdoc
    ///   cref="KeyValueClient.CompareAndSwapAsync(ReadOnlyMemory{byte}, long, ReadOnlyMemory{byte}, TimeSpan?,
    ///   CancellationToken)"/>
    Task<CompareAndSwapResult> CompareAndSwapAsync(
        ReadOnlyMemory<byte> key, long expectedModRevision, ReadOnlyMemory<byte> value,
        TimeSpan? timeout = null, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="KeyValueClient.ListPageAsync"/>
    Task<KeyValuePage> ListPageAsync(
        ReadOnlyMemory<byte> prefix, ReadOnlyMemory<byte> from = default,
        int limit = KeyValueLimits.PageEntriesMax,
        TimeSpan? timeout = null, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="KeyValueClient.TransactAsync(Transaction, TimeSpan?, CancellationToken)"/>
    Task<TransactionResult> TransactAsync(
        Transaction transaction, TimeSpan? timeout = null, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="KeyValueClient.RangeAsync"/>
    Task<RangeResult> RangeAsync(
        RangeQuery query, TimeSpan? timeout = null, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="KeyValueClient.CompactAsync"/>
    Task<long> CompactAsync(long revision, TimeSpan? timeout = null, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="KeyValueClient.ConfigureAsync"/>
    Task ConfigureAsync(
        KeyValueSettings settings, TimeSpan? timeout = null, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="KeyValueClient.StatusAsync"/>
    Task<KeyValueStatus> StatusAsync(TimeSpan? timeout = null, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="KeyValueClient.WithLeasePrefix"/>
    IKeyValueClient WithLeasePrefix(ReadOnlyMemory<byte> prefix);

    /// <inheritdoc cref="KeyValueClient.GrantLeaseAsync"/>
    Task<LeaseId> GrantLeaseAsync(
        TimeSpan timeToLive, LeaseId id = default, TimeSpan? timeout = null, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="KeyValueClient.RenewLeasesAsync"/>
    Task<IReadOnlyList<LeaseId>> RenewLeasesAsync(
        IReadOnlyCollection<LeaseId> leases, TimeSpan? timeout = null, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="KeyValueClient.RevokeLeaseAsync"/>
    Task<DeleteResult> RevokeLeaseAsync(LeaseId lease, TimeSpan? timeout = null, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="KeyValueClient.GetLeaseAsync"/>
    Task<LeaseDetails?> GetLeaseAsync(
        LeaseId lease, ReadOnlyMemory<byte> afterKey = default, TimeSpan? timeout = null, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="KeyValueClient.ListLeasesPageAsync"/>
    Task<IReadOnlyList<LeaseInfo>> ListLeasesPageAsync(
        LeaseId after = default, TimeSpan? timeout = null, CancellationToken cancellationToken = default);
}
