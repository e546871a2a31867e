using RaftAkka.KeyValue.Data;
using RaftAkka.KeyValue.Storage;

namespace RaftAkka.KeyValue;

/// <summary>
/// Reads what did not fit into the store's first answer, page by page and at the same revision. All ranges
/// of one call share a limit for their memory.
/// </summary>
internal sealed class WholeRanges(ReadPage readPage, long bytesMax, Func<long, Exception> tooLarge)
{
    // The objects of an entry here and in the endpoint's answer.
    private const int EntryOverheadBytes = 256;

    private long _bytes;

    public static bool IsWhole(RangeQuery query, RangeResult found) =>
        !found.HasMore || found.Entries.Count == query.Limit;

    /// <summary>Reads the answer to a query with a revision.</summary>
    public async Task<RangeResult> ReadAsync(RangeQuery query) =>
        await CompleteAsync(query, await readPage(query).ConfigureAwait(false)).ConfigureAwait(false);

    /// <summary>Completes the first page of a query with a revision.</summary>
    public async Task<RangeResult> CompleteAsync(RangeQuery query, RangeResult first)
    {
        if (query.SortBy != RangeSort.Key && !IsWhole(query, first))
            return Arranged(query, first, (await ReadAsync(ByKey(query)).ConfigureAwait(false)).Entries);

        var (entries, pages) = (new List<KeyValueEntry>(), new RangePages(readPage, query));
        for (var page = pages.Pass(first); ; page = await pages.NextAsync().ConfigureAwait(false))
        {
            Count(page.Entries);
            entries.AddRange(page.Entries);
            if (!pages.HasNext) return first with { Entries = entries, HasMore = page.HasMore };
        }
    }

    /// <summary>The query for all entries that another one sorts.</summary>
    public static RangeQuery ByKey(RangeQuery query) => query with
    {
        SortBy = RangeSort.Key,
        Descending = false,
        Limit = int.MaxValue,
        KeysOnly = query.KeysOnly && query.SortBy != RangeSort.Value,
    };

    /// <summary>Filters, sorts and cuts entries, which are sorted by their keys, as the store does.</summary>
    public static RangeResult Arranged(RangeQuery query, RangeResult first, IEnumerable<KeyValueEntry> all)
    {
        var accepted = all.Where(entry => query.Accepts(entry.KeyVersion)).ToList();
        if (query.ReadsBackwards) accepted.Reverse();

        var entries = RangeReader.Sorted(accepted, query, entry => entry.Value, entry => entry.KeyVersion)
            .Take(query.Limit)
            .Select(entry => query.KeysOnly ? new(entry.Key, default, entry.KeyVersion) : entry);
        return first with { Entries = [.. entries], HasMore = accepted.Count > query.Limit };
    }

    private void Count(IReadOnlyList<KeyValueEntry> entries)
    {
        _bytes += entries.Sum(entry => (long)EntryOverheadBytes + entry.Key.Length + entry.Value.Length);
        if (_bytes > bytesMax) throw tooLarge(bytesMax);
    }
}
