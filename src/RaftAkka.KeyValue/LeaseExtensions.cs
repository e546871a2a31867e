using System.Runtime.CompilerServices;
using RaftAkka.KeyValue.Data;

namespace RaftAkka.KeyValue;

/// <summary>Methods for leases over those of <see cref="IKeyValueClient"/>.</summary>
public static class LeaseExtensions
{
    /// <inheritdoc cref="IKeyValueClient.WithLeasePrefix"/>
    public static IKeyValueClient WithLeasePrefix(this IKeyValueClient store, string prefix) =>
        store.WithLeasePrefix(Utf8.GetBytes(prefix));

    /// <summary>Sets a key's value, and attaches the key to a lease in place of its earlier one.</summary>
    /// <param name="store">The store.</param>
    /// <param name="key">The key.</param>
    /// <param name="value">The new value.</param>
    /// <param name="lease">The lease whose end deletes the key, or none.</param>
    /// <param name="timeout">The time limit; null for the client's default.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>The key's revisions afterwards.</returns>
    /// <exception cref="KeyValueRefusedException">The lease does not exist or cannot hold the key, or the store is full.</exception>
    public static async Task<KeyVersion> PutAsync(
        this IKeyValueClient store, ReadOnlyMemory<byte> key, ReadOnlyMemory<byte> value, LeaseId lease,
        TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        if (lease.IsNone) return await store.PutAsync(key, value, timeout, cancellationToken).ConfigureAwait(false);

        var transaction = new Transaction { Then = [Operation.Put(key, value, lease)] };
        var result = await store.TransactAsync(transaction, timeout, cancellationToken).ConfigureAwait(false);
        return result.Results is [PutResult put] ? put.KeyVersion : throw KeyValueClient.NoAnswerTo("a put");
    }

    /// <inheritdoc cref="PutAsync(IKeyValueClient, ReadOnlyMemory{byte}, ReadOnlyMemory{byte}, LeaseId, TimeSpan?, CancellationToken)"/>
    public static Task<KeyVersion> PutAsync(
        this IKeyValueClient store, string key, string value, LeaseId lease,
        TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        store.PutAsync(Utf8.GetBytes(key), Utf8.GetBytes(value), lease, timeout, cancellationToken);

    /// <summary>Reads all leases, sorted by their ids, and fetches the pages on demand. Leases may change between two pages.</summary>
    /// <param name="store">The store.</param>
    /// <param name="timeout">The time limit for each page; null for the client's default.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    public static async IAsyncEnumerable<LeaseInfo> ListLeasesAsync(
        this IKeyValueClient store, TimeSpan? timeout = null, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        for (var after = LeaseId.None; ;)
        {
            var page = await store.ListLeasesPageAsync(after, timeout, cancellationToken).ConfigureAwait(false);
            foreach (var lease in page) yield return lease;
            if (page.Count < KeyValueLimits.PageEntriesMax) yield break;

            after = page[^1].Id;
        }
    }
}
