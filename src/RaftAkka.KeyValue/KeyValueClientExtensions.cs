using System.Runtime.CompilerServices;
using RaftAkka.KeyValue.Data;
using RaftAkka.KeyValue.Storage;

namespace RaftAkka.KeyValue;

/// <summary>
/// Methods over those of <see cref="IKeyValueClient"/>: for text keys and values, and for lists of more than one page.
/// </summary>
public static partial class KeyValueClientExtensions
{
    /// <inheritdoc cref="IKeyValueClient.PutAsync(ReadOnlyMemory{byte}, ReadOnlyMemory{byte}, TimeSpan?,
    /// CancellationToken)"/>
    public static Task<KeyVersion> PutAsync(
        this IKeyValueClient store, string key, string value,
        TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        store.PutAsync(Utf8.GetBytes(key), Utf8.GetBytes(value), timeout, cancellationToken);

    /// <inheritdoc cref="IKeyValueClient.GetAsync(ReadOnlyMemory{byte}, TimeSpan?, CancellationToken)"/>
    public static Task<KeyValueEntry?> GetAsync(
        this IKeyValueClient store, string key,
        TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        store.GetAsync(Utf8.GetBytes(key), timeout, cancellationToken);

    /// <inheritdoc cref="IKeyValueClient.DeleteAsync(ReadOnlyMemory{byte}, TimeSpan?, CancellationToken)"/>
    public static Task<DeleteResult> DeleteAsync(
        this IKeyValueClient store, string key,
        TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        store.DeleteAsync(Utf8.GetBytes(key), timeout, cancellationToken);

    /// <inheritdoc
    ///   cref="IKeyValueClient.CompareAndSwapAsync(ReadOnlyMemory{byte}, byte[], ReadOnlyMemory{byte}, TimeSpan?,
    ///   CancellationToken)"/>
    public static Task<CompareAndSwapResult> CompareAndSwapAsync(
        this IKeyValueClient store, string key, string? expected, string value,
        TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        store.CompareAndSwapAsync(
            Utf8.GetBytes(key), expected is null ? null : Utf8.GetBytes(expected), Utf8.GetBytes(value),
            timeout, cancellationToken);

    /// <inheritdoc
    ///   cref="IKeyValueClient.CompareAndSwapAsync(ReadOnlyMemory{byte}, long, ReadOnlyMemory{byte}, TimeSpan?,
    ///   CancellationToken)"/>
    public static Task<CompareAndSwapResult> CompareAndSwapAsync(
        this IKeyValueClient store, string key, long expectedModRevision, string value,
        TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        store.CompareAndSwapAsync(
            Utf8.GetBytes(key), expectedModRevision, Utf8.GetBytes(value), timeout, cancellationToken);

    /// <inheritdoc
    ///   cref="IKeyValueClient.ListPageAsync(ReadOnlyMemory{byte}, ReadOnlyMemory{byte}, int, TimeSpan?,
    ///   CancellationToken)"/>
    public static Task<KeyValuePage> ListPageAsync(
        this IKeyValueClient store, string prefix, ReadOnlyMemory<byte> from = default,
        int limit = KeyValueLimits.PageEntriesMax,
        TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        store.ListPageAsync(Utf8.GetBytes(prefix), from, limit, timeout, cancellationToken);

    /// <inheritdoc cref="ListAsync(IKeyValueClient, ReadOnlyMemory{byte}, int, TimeSpan?, CancellationToken)"/>
    public static IAsyncEnumerable<KeyValueEntry> ListAsync(
        this IKeyValueClient store, string prefix, int limit = int.MaxValue,
        TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        store.ListAsync(Utf8.GetBytes(prefix), limit, timeout, cancellationToken);

    /// <summary>
    /// Reads the keys with a prefix, sorted by their bytes, and fetches the pages on demand. Each page is
    /// linearizable, but not the whole list: it may miss changes before its current position. To detect such
    /// changes, read pages (<see cref="IKeyValueClient.ListPageAsync(ReadOnlyMemory{byte}, ReadOnlyMemory{byte}, int,
    /// TimeSpan?, CancellationToken)"/>) and compare their revisions.
    /// </summary>
    /// <param name="store">The store.</param>
    /// <param name="prefix">The prefix of the keys; empty for all keys.</param>
    /// <param name="limit">The maximum number of entries, at least 1. Default: all.</param>
    /// <param name="timeout">The time limit for each page; null for the client's default.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    public static IAsyncEnumerable<KeyValueEntry> ListAsync(
        this IKeyValueClient store, ReadOnlyMemory<byte> prefix, int limit = int.MaxValue,
        TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        // Check here, because an iterator does not run before its first entry is requested.
        Check.Prefix(prefix);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(limit);
        return FollowPagesAsync(store, prefix.ToArray(), limit, timeout, cancellationToken);
    }

    /// <summary>
    /// Reads the entries of a range query as they were at one revision, however many there are, and fetches the pages on demand.
    /// </summary>
    /// <param name="store">The store.</param>
    /// <param name="query">
    /// The query. Its limit applies to each page. Without a revision, all pages have that of the first one. If it sorts by anything
    /// but keys, and the list needs several pages, this process reads the whole range into its memory and sorts it.
    /// </param>
    /// <param name="limit">The maximum number of entries, at least 1. Default: all.</param>
    /// <param name="timeout">The time limit for each page; null for the client's default.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <exception cref="KeyValueRefusedException">
    /// The history no longer has the revision. The server keeps it for a running list, but for at most 10
    /// minutes, and 1 minute between two pages.
    /// </exception>
    public static IAsyncEnumerable<KeyValueEntry> ListAsync(
        this IKeyValueClient store, RangeQuery query, int limit = int.MaxValue,
        TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        Check.Range(query);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(limit);
        return query.SortBy == RangeSort.Key
            ? FollowPagesAsync(store, query, limit, timeout, cancellationToken)
            : SortAsync(store, query, limit, timeout, cancellationToken);
    }

    // A server would have to read the whole range again for each page, while all other requests wait.
    private static async IAsyncEnumerable<KeyValueEntry> SortAsync(
        IKeyValueClient store, RangeQuery query, int limit, TimeSpan? timeout,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        if (limit <= query.Limit)
        {
            var page = await store.RangeAsync(query with { Limit = limit }, timeout, cancellationToken).ConfigureAwait(false);
            if (!page.HasMore || page.Entries.Count == limit)
            {
                foreach (var entry in page.Entries) yield return entry;
                yield break;
            }
        }

        var byKey = query with { SortBy = RangeSort.Key, Descending = false, KeysOnly = query.KeysOnly && query.SortBy != RangeSort.Value };
        var all = await FollowPagesAsync(store, byKey, int.MaxValue, timeout, cancellationToken)
            .ToListAsync(cancellationToken).ConfigureAwait(false);
        foreach (var entry in RangeReader.Sorted(all, query, entry => entry.Value, entry => entry.KeyVersion).Take(limit))
            yield return query.KeysOnly ? new KeyValueEntry(entry.Key, default, entry.KeyVersion) : entry;
    }

    private static async IAsyncEnumerable<KeyValueEntry> FollowPagesAsync(
        IKeyValueClient store, RangeQuery query, int limit, TimeSpan? timeout,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        while (true)
        {
            var page = await ReadPageAsync(store, query with { Limit = Math.Min(limit, query.Limit) }, timeout, cancellationToken)
                .ConfigureAwait(false);
            foreach (var entry in page.Entries) yield return entry;

            limit -= page.Entries.Count;
            if (limit == 0 || !page.HasMore) yield break;

            query = query with
            {
                Keys = query.Keys.Beyond(page.Entries[^1].Key, query.Descending),
                Revision = query.Revision == 0 ? page.Revision : query.Revision,
            };
        }
    }

    // Only the servers that have answered a page keep its revision. A client that reads from all servers asks
    // them in turn.
    private static async Task<RangeResult> ReadPageAsync(
        IKeyValueClient store, RangeQuery query, TimeSpan? timeout, CancellationToken cancellationToken)
    {
        const int AttemptsMax = 16;
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                return await store.RangeAsync(query, timeout, cancellationToken).ConfigureAwait(false);
            }
            catch (KeyValueRefusedException refused)
                when (refused.Reason == KeyValueRefusal.Compacted && attempt < AttemptsMax)
            {
                // The next attempt may reach another server.
            }
        }
    }

    private static async IAsyncEnumerable<KeyValueEntry> FollowPagesAsync(
        IKeyValueClient store, byte[] prefix, int limit, TimeSpan? timeout,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        ReadOnlyMemory<byte>? next = ReadOnlyMemory<byte>.Empty;
        while (limit > 0 && next is not null)
        {
            var page = await store.ListPageAsync(prefix, next.Value, limit, timeout, cancellationToken)
                .ConfigureAwait(false);
            foreach (var entry in page.Entries) yield return entry;

            limit -= page.Entries.Count;
            next = page.Next;
            if (limit == 0 || next is not { Length: > KeyValueLimits.KeyBytesMax } longKey) continue;

            // A client of etcd wrote this key. Only a range query can begin with it.
            var rest = new RangeQuery(KeyRange.Prefix(prefix).Onward(longKey));
            await foreach (var entry in FollowPagesAsync(store, rest, limit, timeout, cancellationToken).ConfigureAwait(false))
                yield return entry;
            yield break;
        }
    }
}
