using RaftAkka.KeyValue.Data;

namespace RaftAkka.KeyValue.Storage;

/// <summary>The part of a range that fits into an answer.</summary>
/// <param name="Entries">The entries.</param>
/// <param name="Bytes">The size of the entries, in bytes.</param>
/// <param name="Count">The number of keys in the whole range.</param>
/// <param name="HasMore">Whether entries were left out.</param>
internal readonly record struct FoundRange(IReadOnlyList<StoredEntry> Entries, int Bytes, long Count, bool HasMore);

/// <summary>Answers range queries.</summary>
internal static class RangeReader
{
    // Length fields and revisions.
    private const int EntryHeadBytes = 30;

    public static readonly Comparer<ReadOnlyMemory<byte>> ByBytes =
        Comparer<ReadOnlyMemory<byte>>.Create((a, b) => a.Span.SequenceCompareTo(b.Span));

    /// <summary>Reads a range.</summary>
    /// <param name="state">The store.</param>
    /// <param name="query">The query. The store must have its revision.</param>
    /// <param name="bytesBefore">The size of earlier results in the same answer.</param>
    public static FoundRange Read(KeyValueState state, RangeQuery query, int bytesBefore = 0)
    {
        var isCurrent = query.Revision == 0;
        var all = isCurrent ? state.In(query.Keys, query.ReadsBackwards) : state.In(query.Keys, query.Revision, query.ReadsBackwards);
        var count = isCurrent ? state.CountIn(query.Keys) : state.CountIn(query.Keys, query.Revision);
        if (query.CountOnly) return new FoundRange([], 0, count, HasMore: false);

        var found = new List<StoredEntry>();
        var bytes = 0;
        var accepted = all.Where(entry => query.Accepts(entry.Version));
        foreach (var entry in state.Creations?.Read(query) ?? Sorted(accepted, query, entry => entry.ValueMemory, entry => entry.Version))
        {
            var size = EntryHeadBytes + entry.Key.Length + (query.KeysOnly ? 0 : entry.Value.Length)
                + (entry.Version.Lease.IsNone ? 0 : sizeof(long));

            // An entry that is larger than an answer may be sent, but only alone.
            var isFirst = bytesBefore + bytes == 0;
            if (found.Count == query.Limit || (!isFirst && bytesBefore + bytes + size > KeyValueLimits.PageBytesMax))
                return new FoundRange(found, bytes, count, HasMore: true);
            found.Add(entry);
            bytes += size;
        }

        return new FoundRange(found, bytes, count, HasMore: false);
    }

    /// <summary>Brings entries that are sorted by their keys into the order of a query. Equal ones keep their order.</summary>
    public static IEnumerable<T> Sorted<T>(
        IEnumerable<T> entries, RangeQuery query, Func<T, ReadOnlyMemory<byte>> value, Func<T, KeyVersion> version) => query.SortBy switch
    {
        RangeSort.Key => entries,
        RangeSort.Value => query.Descending ? entries.OrderByDescending(value, ByBytes) : entries.OrderBy(value, ByBytes),
        _ => query.Descending
            ? entries.OrderByDescending(entry => NumberOf(version(entry), query.SortBy))
            : entries.OrderBy(entry => NumberOf(version(entry), query.SortBy)),
    };

    private static long NumberOf(KeyVersion version, RangeSort sort) => sort switch
    {
        RangeSort.Version => version.Version,
        RangeSort.CreateRevision => version.CreateRevision,
        _ => version.ModRevision,
    };
}
