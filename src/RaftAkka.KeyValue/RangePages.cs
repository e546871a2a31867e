using RaftAkka.KeyValue.Data;

namespace RaftAkka.KeyValue;

/// <summary>Reads as much of a range as fits into one answer of the store.</summary>
internal delegate ValueTask<RangeResult> ReadPage(RangeQuery query);

/// <summary>
/// Reads the pages of a query that is sorted by keys, at the revision of the first page. Unlike an
/// enumerator, it keeps no page while it reads the next, so its caller may stop counting that memory.
/// </summary>
internal sealed class RangePages(ReadPage readPage, RangeQuery query)
{
    public bool HasNext { get; private set; } = true;

    public async ValueTask<RangeResult> NextAsync() => Pass(await readPage(query).ConfigureAwait(false));

    /// <summary>Continues after a page, which the caller may have read itself.</summary>
    /// <returns>That page.</returns>
    public RangeResult Pass(RangeResult page)
    {
        HasNext = !WholeRanges.IsWhole(query, page);
        if (!HasNext) return page;

        var keys = query.Keys;
        query = query with
        {
            Keys = page.Entries is [.., var last] ? keys.Beyond(last.Key, query.Descending) : keys,
            Limit = query.Limit - page.Entries.Count,
            Revision = query.Revision == 0 ? page.Revision : query.Revision,
        };
        return page;
    }
}
