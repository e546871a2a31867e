using System.Buffers.Binary;

namespace RaftAkka.Protocol.Entries;

/// <summary>
/// The encoding of a record, on the wire and on disk. All numbers are little-endian:
/// <code>
/// offset  0  u32  length of the whole record, including this header
///         4  u32  CRC-32C of everything else: bytes 0..3 and 8..length
///         8  i64  term
///        16  i64  index
///        24  u8   kind: an EntryKind, or 0x80 and above for records that only occur in log files
///        25  u8   version of this format: 1, or 2 with a time
///        26  u16  zero
///        28  i64  only in version 2: the time in milliseconds since 1970, UTC
///                 payload
/// </code>
/// </summary>
internal static class RecordCodec
{
    /// <summary>The size of a record's header without a time, in bytes.</summary>
    public const int HeaderBytes = 28;

    /// <summary>The maximum size of a record, in bytes.</summary>
    public const int RecordBytesMax = HeaderBytes + TimeBytes + PayloadBytesMax;

    /// <summary>
    /// The maximum size of a record's payload: a command of 2 MiB and 64 KiB of overhead. A result may have
    /// the same size.
    /// </summary>
    public const int PayloadBytesMax = IStateMachine.ResultBytesMax;

    internal const int TimeBytes = sizeof(long);

    private const byte Version = 1;
    private const byte VersionWithTime = 2;

    private static readonly long TimeMax = DateTimeOffset.MaxValue.ToUnixTimeMilliseconds();

    /// <summary>Encodes a record into an array of its exact size.</summary>
    /// <param name="id">The term and index.</param>
    /// <param name="kind">The number of the kind.</param>
    /// <param name="payload">The payload.</param>
    /// <param name="time">
    /// The time; null for none. Fractions of milliseconds are truncated, and a time before 1970 becomes 1970.
    /// </param>
    /// <exception cref="ArgumentOutOfRangeException">The payload is larger than <see cref="PayloadBytesMax"/>.</exception>
    public static byte[] Encode(EntryId id, byte kind, ReadOnlySpan<byte> payload, DateTimeOffset? time = null)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(payload.Length, PayloadBytesMax);

        var start = time is null ? HeaderBytes : HeaderBytes + TimeBytes;
        var record = GC.AllocateUninitializedArray<byte>(start + payload.Length);
        BinaryPrimitives.WriteUInt32LittleEndian(record, (uint)record.Length);
        BinaryPrimitives.WriteInt64LittleEndian(record.AsSpan(8), id.Term.Value);
        BinaryPrimitives.WriteInt64LittleEndian(record.AsSpan(16), id.Index.Value);
        record[24] = kind;
        record[25] = time is null ? Version : VersionWithTime;
        record[26] = record[27] = 0;
        if (time is { } at)
            BinaryPrimitives.WriteInt64LittleEndian(record.AsSpan(HeaderBytes), Math.Max(0, at.ToUnixTimeMilliseconds()));
        payload.CopyTo(record.AsSpan(start));
        BinaryPrimitives.WriteUInt32LittleEndian(record.AsSpan(4), Checksum(record));
        return record;
    }

    /// <summary>
    /// Reads and verifies the record at the start of <paramref name="bytes"/>. The length is checked before
    /// it is used, followed by version, numbers and checksum.
    /// </summary>
    /// <returns>Whether it is a valid record.</returns>
    public static bool TryReadHeader(ReadOnlySpan<byte> bytes, out RecordHeader header)
    {
        header = default;
        if (bytes.Length < HeaderBytes) return false;

        var length = BinaryPrimitives.ReadUInt32LittleEndian(bytes);
        if (length < HeaderBytes || length > RecordBytesMax || length > bytes.Length) return false;

        var record = bytes[..(int)length];
        var term = BinaryPrimitives.ReadInt64LittleEndian(record[8..]);
        var index = BinaryPrimitives.ReadInt64LittleEndian(record[16..]);
        if (record[25] is not (Version or VersionWithTime) || record[26] != 0 || record[27] != 0) return false;
        if (term < 0 || index < 0 || !TryReadTime(record, out var time)) return false;
        if (BinaryPrimitives.ReadUInt32LittleEndian(record[4..]) != Checksum(record)) return false;

        header = new RecordHeader(new EntryId(new Term(term), new LogIndex(index)), record[24], (int)length) { Time = time };
        return true;
    }

    // Also checks the size of the payload.
    internal static bool TryReadTime(ReadOnlySpan<byte> record, out DateTimeOffset? time)
    {
        time = null;
        if (record[25] == Version) return record.Length <= HeaderBytes + PayloadBytesMax;
        if (record.Length < HeaderBytes + TimeBytes) return false;

        var milliseconds = BinaryPrimitives.ReadInt64LittleEndian(record[HeaderBytes..]);
        if (milliseconds < 0 || milliseconds > TimeMax) return false;

        time = DateTimeOffset.FromUnixTimeMilliseconds(milliseconds);
        return true;
    }

    private static uint Checksum(ReadOnlySpan<byte> record) =>
        Crc32C.Compute(record[..4], record[8..]);
}

/// <summary>The header of a record.</summary>
/// <param name="Id">The term and index.</param>
/// <param name="Kind">The number of the kind.</param>
/// <param name="RecordBytes">The length of the whole record, including the header.</param>
internal readonly record struct RecordHeader(EntryId Id, byte Kind, int RecordBytes)
{
    /// <summary>The time in the record, in UTC; null if it has none.</summary>
    public DateTimeOffset? Time { get; init; }

    /// <summary>The offset of the payload in the record.</summary>
    public int PayloadOffset => Time is null ? RecordCodec.HeaderBytes : RecordCodec.HeaderBytes + RecordCodec.TimeBytes;
}
