using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using System.Text;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;

namespace RaftAkka.Log;

/// <summary>
/// The record kinds that occur only in log files, encoded like entries (<see cref="RecordCodec"/>). Their
/// numbers are 0x80 and above, never occur on the wire, and are never reused.
/// </summary>
internal static class LogRecords
{
    /// <summary>
    /// A sync mark: everything before it in the file has been synced. Its payload contains its own position
    /// (i64 segment, i64 offset), so that a copy elsewhere is invalid. Since segment version 2 it also
    /// contains the segment's mark key (i64), so that no client can forge one in a command.
    /// </summary>
    public const byte SyncMark = 0xF0;

    /// <summary>Term (in the header) and vote (the payload, ASCII; empty for none).</summary>
    public const byte HardState = 0xF1;

    /// <summary>
    /// The end of a segment whose successor exists. If the successor is missing, entries are missing. A seal
    /// has the format of a <see cref="SyncMark"/> and proves the same.
    /// </summary>
    public const byte Seal = 0xF2;

    /// <summary>
    /// The log starts after the entry in the record's header, because a snapshot replaced that entry and all
    /// before it. The payload is the log's last entry at that time (i64 term, i64 index), or the base itself
    /// if no entries remain after it. So the last entry is known without the earlier records.
    /// </summary>
    public const byte Base = 0xF3;

    /// <summary>The first record of a <see cref="ControlFile"/>.</summary>
    public const byte Control = 0xF4;

    /// <summary>The maximum length of a <see cref="SyncMark"/> or a <see cref="Seal"/>.</summary>
    public const int MarkBytesMax = RecordCodec.HeaderBytes + 24;

    /// <summary>
    /// The length of a <see cref="SyncMark"/> and of a <see cref="Seal"/> in a segment with a mark key.
    /// </summary>
    public static int MarkBytes(long key) => RecordCodec.HeaderBytes + (key == 0 ? 16 : 24);

    /// <param name="kind">The kind of a sync mark or a seal.</param>
    /// <param name="segment">The segment's number.</param>
    /// <param name="offset">The record's offset in the segment.</param>
    /// <param name="key">The segment's mark key; 0 in a segment of version 1, which has none.</param>
    public static byte[] EncodeMark(byte kind, long segment, long offset, long key)
    {
        Span<byte> payload = stackalloc byte[MarkBytes(key) - RecordCodec.HeaderBytes];
        BinaryPrimitives.WriteInt64LittleEndian(payload, segment);
        BinaryPrimitives.WriteInt64LittleEndian(payload[8..], offset);
        if (key != 0) BinaryPrimitives.WriteInt64LittleEndian(payload[16..], key);
        return RecordCodec.Encode(EntryId.Zero, kind, payload);
    }

    /// <summary>
    /// Whether a valid mark or seal is at the position in its payload.
    /// </summary>
    public static bool IsMarkAt(ReadOnlySpan<byte> record, long segment, long offset, long key) =>
        record.Length == MarkBytes(key)
        && BinaryPrimitives.ReadInt64LittleEndian(record[RecordCodec.HeaderBytes..]) == segment
        && BinaryPrimitives.ReadInt64LittleEndian(record[(RecordCodec.HeaderBytes + 8)..]) == offset
        && (key == 0 || BinaryPrimitives.ReadInt64LittleEndian(record[(RecordCodec.HeaderBytes + 16)..]) == key);

    /// <summary>
    /// The version of a complete record with a correct checksum but an unknown version; null for any other
    /// bytes. Length, checksum and version have the same offsets in every version.
    /// </summary>
    public static byte? UnknownVersionOf(ReadOnlySpan<byte> record) =>
        record.Length >= RecordCodec.HeaderBytes
        && !RecordCodec.TryReadHeader(record, out _)
        && record[VersionAt] > KnownVersion
        && BinaryPrimitives.ReadUInt32LittleEndian(record[4..]) == Crc32C.Compute(record[..4], record[8..])
            ? record[VersionAt]
            : null;

    /// <summary>The length of a <see cref="Base"/>.</summary>
    public const int BaseBytes = RecordCodec.HeaderBytes + 16;

    private const int VersionAt = 25;
    private const byte KnownVersion = 2;

    public static byte[] EncodeBase(EntryId @base, EntryId last)
    {
        Span<byte> payload = stackalloc byte[16];
        BinaryPrimitives.WriteInt64LittleEndian(payload, last.Term.Value);
        BinaryPrimitives.WriteInt64LittleEndian(payload[8..], last.Index.Value);
        return RecordCodec.Encode(@base, Base, payload);
    }

    public static bool TryDecodeBase(ReadOnlySpan<byte> record, out EntryId last)
    {
        last = default;
        if (record.Length != BaseBytes) return false;
        last = new EntryId(
            new Term(BinaryPrimitives.ReadInt64LittleEndian(record[RecordCodec.HeaderBytes..])),
            new LogIndex(BinaryPrimitives.ReadInt64LittleEndian(record[(RecordCodec.HeaderBytes + 8)..])));
        return true;
    }

    public static byte[] Encode(HardState state)
    {
        var vote = Encoding.ASCII.GetBytes(state.Vote?.Value ?? "");
        return RecordCodec.Encode(new EntryId(state.Term, LogIndex.Zero), HardState, vote);
    }

    public static bool TryDecodeHardState(
        ReadOnlySpan<byte> record, Term term, [NotNullWhen(true)] out HardState? state)
    {
        var vote = Encoding.ASCII.GetString(record[RecordCodec.HeaderBytes..]);
        try
        {
            state = new HardState(term, vote.Length == 0 ? null : new ServerId(vote));
            return true;
        }
        catch (ArgumentException)
        {
            state = null;   // The vote is not a valid server id.
            return false;
        }
    }
}
