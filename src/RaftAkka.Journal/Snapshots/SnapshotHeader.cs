using RaftAkka.Persistence.Formats;

namespace RaftAkka.Persistence.Snapshots;

/// <summary>The start of a snapshot's record, as states and answers have it. Its last bytes follow.</summary>
/// <param name="SequenceNr">The snapshot's sequence number.</param>
/// <param name="Ticks">The snapshot's time.</param>
/// <param name="Upload">The upload with its first bytes; 0 if the record has all.</param>
/// <param name="Chunks">The number of chunks in that upload, all of the maximum size.</param>
internal readonly record struct SnapshotHeader(long SequenceNr, long Ticks, long Upload, long Chunks)
{
    public Packer WriteTo(Packer fields) =>
        fields.Number(SequenceNr).Number(Ticks).Number(Upload).Number(Chunks);

    public static SnapshotHeader Read(ReadOnlySpan<byte> record, out int lastBytes)
    {
        var fields = new Unpacker(record);
        var header = new SnapshotHeader(fields.Number(), fields.Number(), fields.Number(), fields.Number());
        lastBytes = fields.Rest.Length;
        return header;
    }
}
