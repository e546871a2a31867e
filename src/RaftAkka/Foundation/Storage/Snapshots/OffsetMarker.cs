using System.Buffers.Binary;
using RaftAkka.Log;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;

namespace RaftAkka.Snapshots;

/// <summary>
/// A journal's last offset after an applied entry. A server keeps it in a file beside its snapshots, because
/// the tool cannot open the journal's engine, and because a log does not tell which entries are committed.
/// </summary>
internal sealed record OffsetMarker(long Offset, LogIndex Index)
{
    public const string Name = "last-offset";

    /// <returns>Null if the file is missing or damaged.</returns>
    public static OffsetMarker? Find(IDisk snapshots)
    {
        if (!snapshots.List().Contains(Name)) return null;

        using var file = snapshots.Open(Name);
        var record = new byte[RecordCodec.HeaderBytes + sizeof(long)];
        return RecordCodec.TryReadHeader(record.AsSpan(0, file.Read(0, record)), out var header)
            ? new(BinaryPrimitives.ReadInt64LittleEndian(record.AsSpan(^sizeof(long))), header.Id.Index)
            : null;
    }

    /// <summary>Reads the first key of a journal's backup: its format and last offset, as varints.</summary>
    /// <returns>Null for another state machine, and for a journal that was never written.</returns>
    public static OffsetMarker? In(SnapshotFileReader backup)
    {
        try
        {
            using var pairs = StatePairs.Read(backup.Open(SnapshotSection.Machine));
            if (!pairs.MoveNext() || pairs.Key is not [(byte)'#'] || pairs.Value is not [1 or 2, _, _, _, ..])
                return null;

            using var fields = new BinaryReader(new MemoryStream(pairs.Value[1..].ToArray()));
            return new OffsetMarker(fields.Read7BitEncodedInt64(), backup.Head.Last.Index);
        }
        catch (Exception e) when (e is InvalidDataException or EndOfStreamException or FormatException)
        {
            return null;
        }
    }

    /// <summary>Overwrites the earlier marker, within one sector.</summary>
    public void WriteTo(IDiskFile file)
    {
        Span<byte> offset = stackalloc byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(offset, Offset);
        file.Write(0, RecordCodec.Encode(new EntryId(Term.Zero, Index), kind: 0, offset));
    }
}
