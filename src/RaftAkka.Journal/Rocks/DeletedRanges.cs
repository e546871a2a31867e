using static RaftAkka.Persistence.Rocks.RocksNative;

namespace RaftAkka.Persistence.Rocks;

/// <summary>
/// The ranges in which cursors have stepped over many deleted keys. RocksDB does that in every scan until a
/// compaction drops them, so the <see cref="SpaceReclaimer"/> compacts these ranges.
/// </summary>
internal sealed class DeletedRanges
{
    /// <summary>So many deleted keys in one step of a cursor make a compaction worthwhile.</summary>
    public const int SkipsMin = 1000;

    // A range that is left out is reported again by its next reader.
    private const int RangesMax = 64;

    // Of RocksDB's performance counters.
    private const int CountOnly = 2;
    private const int DeletesSkipped = 11;

    [ThreadStatic]
    private static nint _counters;

    private readonly List<(byte[] From, byte[] To)> _ranges = [];

    /// <summary>The number of deleted keys that this thread's cursors have stepped over.</summary>
    public static long SkippedByThread
    {
        get
        {
            if (_counters == 0)
            {
                rocksdb_set_perf_level(CountOnly);
                _counters = rocksdb_perfcontext_create();
            }

            return rocksdb_perfcontext_metric(_counters, DeletesSkipped);
        }
    }

    public void Add(ReadOnlySpan<byte> from, ReadOnlySpan<byte> to)
    {
        lock (_ranges)
            if (_ranges.Count < RangesMax && !from.IsEmpty && !to.IsEmpty)
                _ranges.Add((from.ToArray(), to.ToArray()));
    }

    /// <summary>One compaction often covers many reports, and those of the time in which it ran.</summary>
    public void Remove(byte[] from, byte[] to)
    {
        lock (_ranges)
            _ranges.RemoveAll(range =>
                range.From.SequenceCompareTo(to) <= 0 && range.To.SequenceCompareTo(from) >= 0);
    }

    public (byte[] From, byte[] To)? First()
    {
        lock (_ranges) return _ranges.Count > 0 ? _ranges[0] : null;
    }
}
