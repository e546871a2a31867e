using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using RaftAkka.KeyValue.Data;

namespace RaftAkka.KeyValue.Storage;

/// <summary>
/// The store's latest changes, oldest first. Each has the key's state before it, because the tree has the state after the last
/// one. Each change leads to the previous one of its key. Compacted changes become the
/// <see cref="HistoryTail"/>, which does not count as history, but can be read until it is dropped.
/// </summary>
/// <remarks>
/// The changes are bytes in large arrays. As objects they would live for minutes, which is expensive for the garbage collector.
/// </remarks>
internal sealed partial class History
{
    // A position is the number of a segment, and in the last bits the offset in it. A change that does not fit into a segment
    // has one of its own.
    private const int OffsetBits = 16;
    private const int SegmentBytes = 1 << OffsetBits;

    private static readonly int HeadBytes = Unsafe.SizeOf<Head>();

    private readonly List<Segment> _segments = [];
    private long _firstSegment = 1;   // So that no position is 0.
    private int _firstOffset;
    private long _oldest;   // The position of the first change after the tail, if there is one.

    // Segments through this one may be shared with a capture, and are not used again.
    private long _sharedThrough;
    private byte[]? _spare;

    /// <summary>The size of the changes, in bytes.</summary>
    public long Bytes { get; private set; }

    public long BytesWithTail { get; private set; }

    public bool HasTail => BytesWithTail > Bytes;

    /// <summary>The size of the arrays that hold the changes, in bytes.</summary>
    public long Capacity => _segments.Sum(segment => (long)segment.Bytes.Length);

    /// <summary>The number of changes.</summary>
    public int Count { get; private set; }

    /// <summary>The positions of all changes, oldest first. The history must not change meanwhile.</summary>
    public IEnumerable<long> Positions => Count == 0 ? [] : PositionsFrom(_oldest);

    /// <summary>The change at a position. Its bytes are valid until the store changes.</summary>
    public PastChange this[long position]
    {
        get
        {
            ref var head = ref HeadAt(position);
            var data = SegmentOf(position).Bytes.AsSpan(OffsetOf(position) + HeadBytes);
            return new PastChange
            {
                Revision = head.Revision, Time = head.Time, Deletes = head.Deletes, Previous = head.Previous,
                VersionBefore = head.VersionBefore, LacksValue = head.LacksValue,
                Key = data[..head.KeyBytes], ValueBefore = data.Slice(head.KeyBytes, head.ValueBytes),
            };
        }
    }

    /// <summary>The revision, the time and the kind of the oldest change, which must exist.</summary>
    public (long Revision, long Time, bool Deletes) Oldest => HeadAt(_oldest).Summary;

    /// <summary>The same of the oldest change in the tail, which must exist.</summary>
    public (long Revision, long Time, bool Deletes) OldestInTail => _segments[0].HeadAt(_firstOffset).Summary;

    /// <summary>The position of the oldest change, including the tail.</summary>
    public long First => (_firstSegment << OffsetBits) + _firstOffset;

    /// <summary>Whether the change at a position was not dropped. There is none at position 0.</summary>
    public bool Has(long position) => position >= First;

    /// <summary>The revision of the change at a position.</summary>
    public long RevisionAt(long position) => HeadAt(position).Revision;

    /// <summary>Adds a change.</summary>
    /// <returns>Its position.</returns>
    public long Add(in PastChange change)
    {
        var size = SizeOf(change.Key.Length, change.ValueBefore.Length);
        var segment = _segments.Count > 0 && _segments[^1].Free >= size ? _segments[^1] : AddSegment(size);
        var offset = segment.Used;

        // Written in place: this is a part of every put.
        ref var head = ref segment.HeadAt(offset);
        head.Revision = change.Revision;
        head.Time = change.Time;
        head.Previous = change.Previous;
        head.VersionBefore = change.VersionBefore;
        head.ValueBytes = change.ValueBefore.Length;
        head.KeyBytes = (ushort)change.Key.Length;
        head.Deletes = change.Deletes;
        head.LacksValue = change.LacksValue;
        var data = segment.Bytes.AsSpan(offset + HeadBytes);
        change.Key.CopyTo(data);
        change.ValueBefore.CopyTo(data[change.Key.Length..]);

        segment.Used = offset + size;
        Bytes += size;
        BytesWithTail += size;
        var position = ((_firstSegment + _segments.Count - 1) << OffsetBits) + offset;
        if (Count++ == 0) _oldest = position;
        OnAdded(change.Revision, position, size);
        return position;
    }

    /// <summary>Moves the oldest change to the tail.</summary>
    public void CompactOldest()
    {
        var (segment, offset) = (SegmentOf(_oldest), OffsetOf(_oldest));
        var size = SizeOf(segment.HeadAt(offset));
        Bytes -= size;
        Count--;
        _oldest += offset + size < segment.Used ? size : SegmentBytes - offset;
    }

    /// <summary>Drops the oldest change of the tail.</summary>
    public void DropFirst()
    {
        var segment = _segments[0];
        var size = SizeOf(segment.HeadAt(_firstOffset));
        BytesWithTail -= size;
        _firstOffset += size;
        if (_firstOffset < segment.Used) return;

        Recycle(0);
        _segments.RemoveAt(0);
        _firstSegment++;
        _firstOffset = 0;
    }

    /// <summary>Returns the current changes without the tail. Later changes do not affect them.</summary>
    public History Capture()
    {
        if (Count == 0) return new History();

        var capture = CaptureFrom(_oldest);
        (capture._oldest, capture.Bytes, capture.Count) = (_oldest, Bytes, Count);
        return capture;
    }

    /// <summary>Returns at least the kept changes after a revision, to be read by their positions.</summary>
    public History CaptureAfter(long revision) => CaptureFrom(SearchStart(revision));

    /// <summary>Returns an empty history that has none of this one's positions, to which entries still refer.</summary>
    public History Successor() => new() { _firstSegment = _firstSegment + _segments.Count };

    private History CaptureFrom(long first)
    {
        _sharedThrough = _firstSegment + _segments.Count - 1;
        var capture = new History { _firstSegment = first >> OffsetBits, _firstOffset = OffsetOf(first) };
        var segments = capture._segments;
        segments.AddRange(CollectionsMarshal.AsSpan(_segments)[(int)(capture._firstSegment - _firstSegment)..]);

        // Only the last segment still grows.
        if (segments is [.., var last]) segments[^1] = new Segment(last.Bytes) { Used = last.Used };
        capture.BytesWithTail = capture.Capacity;
        return capture;
    }

    // Multiples of 8 keep the numbers aligned.
    private static int SizeOf(int keyBytes, int valueBytes) => (HeadBytes + keyBytes + valueBytes + 7) & ~7;

    private static int SizeOf(in Head head) => SizeOf(head.KeyBytes, head.ValueBytes);

    private static int OffsetOf(long position) => (int)(position & (SegmentBytes - 1));

    private Segment SegmentOf(long position) => _segments[(int)((position >> OffsetBits) - _firstSegment)];

    private ref Head HeadAt(long position) => ref SegmentOf(position).HeadAt(OffsetOf(position));

    private Segment AddSegment(int size)
    {
        ShrinkLastSegment();
        var bytes = size > SegmentBytes ? GC.AllocateUninitializedArray<byte>(size)
            : _spare ?? GC.AllocateUninitializedArray<byte>(SegmentBytes);
        if (ReferenceEquals(bytes, _spare)) _spare = null;
        _segments.Add(new Segment(bytes));
        return _segments[^1];
    }

    // Otherwise, values of 32 KiB would leave every segment half empty, and the history would take twice its limit.
    private void ShrinkLastSegment()
    {
        if (_segments is not [.., { Free: > SegmentBytes / 8 } last]) return;

        Recycle(_segments.Count - 1);
        _segments[^1] = new Segment(last.Bytes[..last.Used]) { Used = last.Used };
    }

    private void Recycle(int index)
    {
        if (_firstSegment + index > _sharedThrough && _segments[index].Bytes is { Length: SegmentBytes } bytes) _spare = bytes;
    }

    private sealed class Segment(byte[] bytes)
    {
        public readonly byte[] Bytes = bytes;
        public int Used;

        public int Free => Bytes.Length - Used;

        public ref Head HeadAt(int offset) => ref MemoryMarshal.AsRef<Head>(Bytes.AsSpan(offset));
    }

    private struct Head
    {
        public long Revision;
        public long Time;
        public long Previous;
        public KeyVersion VersionBefore;
        public int ValueBytes;
        public ushort KeyBytes;
        public bool Deletes;
        public bool LacksValue;   // It fits into the padding: the size of a change is replicated state.

        public readonly (long Revision, long Time, bool Deletes) Summary => (Revision, Time, Deletes);
    }
}
