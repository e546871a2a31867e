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

    /// <summary>Overwrites the earlier marker, within one sector.</summary>
    public void WriteTo(IDiskFile file)
    {
        Span<byte> offset = stackalloc byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(offset, Offset);
        file.Write(0, RecordCodec.Encode(new EntryId(Term.Zero, Index), kind: 0, offset));
    }
}
