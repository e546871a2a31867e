using System.Buffers.Binary;
using RaftAkka.Protocol.Entries;

namespace RaftAkka.Log;

/// <summary>Reads a segment's records and bytes up to a limit.</summary>
internal sealed class SegmentScanner(Segment segment, int end)
{
    private const int Step = 4096;

    // Large enough for the largest record, so that every record is contiguous.
    private readonly byte[] _window = GC.AllocateUninitializedArray<byte>(
        Math.Min(end, RecordCodec.RecordBytesMax));

    private int _start;
    private int _count;

    /// <summary>Reads the record at an offset; false if it is invalid.</summary>
    public bool TryRead(int offset, out RecordHeader header, out ReadOnlySpan<byte> record)
    {
        header = default;
        record = default;
        var first = Peek(offset, RecordCodec.HeaderBytes);
        if (first.Length < RecordCodec.HeaderBytes) return false;

        var length = BinaryPrimitives.ReadUInt32LittleEndian(first);
        if (length < RecordCodec.HeaderBytes || length > end - offset || length > _window.Length)
            return false;

        record = Peek(offset, (int)length);
        return RecordCodec.TryReadHeader(record, out header);
    }

    /// <summary>
    /// The offset of the first valid mark or seal at or after an offset; null if there is none.
    /// </summary>
    public int? FindMark(int from)
    {
        // All of them start with the same length, which is cheap to search for.
        Span<byte> pattern = stackalloc byte[4];
        BinaryPrimitives.WriteInt32LittleEndian(pattern, segment.MarkBytes);

        for (var offset = from; end - offset >= segment.MarkBytes;)
        {
            var window = Peek(offset, Step);
            var hit = window.IndexOf(pattern);
            if (hit < 0)
            {
                offset += window.Length - (pattern.Length - 1);
                continue;
            }

            offset += hit;
            if (IsMark(offset)) return offset;
            offset++;
        }

        return null;
    }

    /// <summary>
    /// The next block at or after an offset that is not all zeros; null if there is none.
    /// </summary>
    public (int Offset, int Length)? FindNonZero(int from)
    {
        for (var offset = from; offset < end; offset += Step)
        {
            var bytes = Peek(offset, Step);
            if (bytes.ContainsAnyExcept((byte)0)) return (offset, bytes.Length);
        }

        return null;
    }

    /// <summary>The bytes at an offset, valid until the next call.</summary>
    public ReadOnlySpan<byte> Peek(int offset, int length)
    {
        length = Math.Min(length, end - offset);
        if (offset < _start || offset + length > _start + _count)
        {
            _start = offset;
            _count = segment.File.Read(offset, _window.AsSpan(0, Math.Min(_window.Length, end - offset)));
            length = Math.Min(length, _count);
        }

        return _window.AsSpan(offset - _start, length);
    }

    /// <summary>
    /// The version of the record at an offset, if the record is complete but has an unknown version.
    /// </summary>
    public byte? UnknownVersionAt(int offset)
    {
        var first = Peek(offset, RecordCodec.HeaderBytes);
        if (first.Length < RecordCodec.HeaderBytes) return null;
        var length = BinaryPrimitives.ReadUInt32LittleEndian(first);
        return length >= RecordCodec.HeaderBytes && length <= end - offset && length <= _window.Length
            ? LogRecords.UnknownVersionOf(Peek(offset, (int)length))
            : null;
    }

    private bool IsMark(int offset) =>
        TryRead(offset, out var header, out var record)
        && header.Kind is LogRecords.SyncMark or LogRecords.Seal
        && segment.IsMarkAt(record, offset);
}
