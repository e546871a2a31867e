using RaftAkka.KeyValue.Data;

namespace RaftAkka.KeyValue.Storage;

/// <summary>
/// Keeps long lines of leased keys in the order of their creation. Each waiter for a lock asks for the key
/// before its own, and would otherwise read the whole line. An index begins with such a query and changes no
/// result, so it is not replicated.
/// </summary>
internal sealed class CreationIndexes(KeyValueState state)
{
    // A shorter line is read quickly, and sorting a longer one at once would stall the commands.
    private const int KeysMin = 64;
    private const int SortedKeysMax = 131_072;

    private const int LimitMax = 1_000;
    private const int IndexesMax = 64;
    private const int BytesMax = 16 * 1024 * 1024;
    private const int BytesPerKey = 96;

    private readonly List<Index> _indexes = [];

    private long Bytes => _indexes.Sum(index => index.Bytes);

    /// <summary>Whether an index answers the query. It begins one if that pays.</summary>
    public bool Answers(RangeQuery query) => IndexFor(query) is not null;

    /// <summary>The entries that the query accepts, in its order; null without an index.</summary>
    public IEnumerable<StoredEntry>? Read(RangeQuery query) => IndexFor(query)
        ?.Between(query.MinCreateRevision, query.MaxCreateRevision).Select(key => state.Find(key)!.Value);

    public void OnCreated(ReadOnlySpan<byte> key, long revision)
    {
        for (var i = _indexes.Count - 1; i >= 0; i--)
        {
            if (!_indexes[i].Keys.Contains(key)) continue;

            _indexes[i].Add(key, revision);
            if (Bytes > 2 * BytesMax) _indexes.RemoveAt(i);
        }
    }

    public void OnDeleted(ReadOnlySpan<byte> key, long createRevision)
    {
        for (var i = _indexes.Count - 1; i >= 0; i--)
        {
            if (!_indexes[i].Keys.Contains(key)) continue;

            _indexes[i].Remove(key, createRevision);
            if (_indexes[i].Count < KeysMin / 2) _indexes.RemoveAt(i);
        }
    }

    private Index? IndexFor(RangeQuery query)
    {
        if (query is not { SortBy: RangeSort.CreateRevision, Revision: 0, Limit: <= LimitMax }
            || query is not { MinModRevision: 0, MaxModRevision: long.MaxValue, CountOnly: false })
            return null;

        var index = _indexes.Find(index => index.Serves(query)) ?? Begin(query);
        index?.LastUse = state.Time;
        return index;
    }

    private Index? Begin(RangeQuery query)
    {
        if (!state.In(query.Keys).Take(1).Any(first => !first.Version.Lease.IsNone)) return null;
        if (state.CountIn(query.Keys) is < KeysMin or > SortedKeysMax) return null;

        _indexes.RemoveAll(index => state.Time - index.LastUse > TimeSpan.TicksPerMinute);
        if (_indexes.Count == IndexesMax || Bytes >= BytesMax) return null;

        // Copies, because the query's bytes are only valid during the call.
        var (first, end) = (query.Keys.First.ToArray(), query.Keys.End?.ToArray());
        var keys = end is null ? KeyRange.From(first) : KeyRange.Between(first, end);
        var index = new Index(keys, query.Descending);
        foreach (var entry in state.In(query.Keys)) index.Add(entry.Key, entry.Version.CreateRevision);
        _indexes.Add(index);
        return index;
    }

    // In both directions, the keys of one revision are in ascending order.
    private sealed class Index(KeyRange keys, bool descending)
    {
        private static readonly Comparer<(long Rank, byte[] Key)> Order =
            Comparer<(long Rank, byte[] Key)>.Create((a, b) =>
                a.Rank != b.Rank ? a.Rank.CompareTo(b.Rank) : a.Key.AsSpan().SequenceCompareTo(b.Key));

        private readonly SortedSet<(long Rank, byte[] Key)> _sorted = new(Order);

        public KeyRange Keys => keys;

        public int Count => _sorted.Count;

        public long Bytes { get; private set; }

        public long LastUse { get; set; }

        public bool Serves(RangeQuery query) =>
            query.Descending == descending && query.Keys.First.Span.SequenceEqual(keys.First.Span)
            && (query.Keys.End is { } end && keys.End is { } own
                ? end.Span.SequenceEqual(own.Span)
                : query.Keys.End is null && keys.End is null);

        public void Add(ReadOnlySpan<byte> key, long revision)
        {
            _sorted.Add((RankOf(revision), key.ToArray()));
            Bytes += BytesPerKey + key.Length;
        }

        public void Remove(ReadOnlySpan<byte> key, long revision)
        {
            _sorted.Remove((RankOf(revision), key.ToArray()));
            Bytes -= BytesPerKey + key.Length;
        }

        public IEnumerable<byte[]> Between(long earliest, long latest)
        {
            (earliest, latest) = (Math.Max(earliest, 0), Math.Min(latest, long.MaxValue - 1));
            if (earliest > latest) yield break;

            // No key is empty, so these bounds lie before the keys of their ranks.
            var (first, last) = descending ? (-latest, -earliest) : (earliest, latest);
            foreach (var (_, key) in _sorted.GetViewBetween((first, []), (last + 1, []))) yield return key;
        }

        private long RankOf(long revision) => descending ? -revision : revision;
    }
}
