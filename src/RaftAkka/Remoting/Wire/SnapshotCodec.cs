using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Peers;
using static RaftAkka.Wire.ProtoWriter;

namespace RaftAkka.Wire;

/// <summary>
/// A hand-written codec for the chunks of a snapshot. When sending, a chunk is copied once, into the message.
/// When receiving, it refers to the message's bytes without a copy.
/// </summary>
internal static class SnapshotCodec
{
    private const int Header = 1;
    private const int LastTerm = 2;
    private const int LastIndex = 3;
    private const int FileBytes = 4;
    private const int Checksum = 5;
    private const int Offset = 6;
    private const int CheckpointBytes = 7;
    private const int Chunk = 15;

    public static byte[] Encode(InstallSnapshot message)
    {
        var bytes = Allocate(Manifests.InstallSnapshot, SizeOf(message));
        var writer = new ProtoWriter(bytes);
        Write(ref writer, message);
        writer.Finish();
        return bytes;
    }

    public static long SizeOf(InstallSnapshot message) =>
        NestedFieldBytes(Headers.Bytes(message.Header))
        + NumberFieldBytes(message.Last.Term.Value) + NumberFieldBytes(message.Last.Index.Value)
        + NumberFieldBytes(message.Bytes) + NumberFieldBytes(message.Checksum) + NumberFieldBytes(message.Offset)
        + NumberFieldBytes(message.CheckpointBytes) + BytesFieldBytes(message.Chunk.Length);

    public static void Write(ref ProtoWriter writer, InstallSnapshot message)
    {
        writer.StartBytes(Header, Headers.Bytes(message.Header));
        Headers.Write(ref writer, message.Header);
        writer.NumberField(LastTerm, message.Last.Term.Value);
        writer.NumberField(LastIndex, message.Last.Index.Value);
        writer.NumberField(FileBytes, message.Bytes);
        writer.NumberField(Checksum, message.Checksum);
        writer.NumberField(Offset, message.Offset);
        writer.NumberField(CheckpointBytes, message.CheckpointBytes);
        writer.BytesField(Chunk, message.Chunk.Span);
    }

    public static InstallSnapshot Decode(ReadOnlyMemory<byte> bytes, HeaderCache headers)
    {
        const string manifest = Manifests.InstallSnapshot;
        MessageHeader? header = null;
        long lastTerm = 0, lastIndex = 0, fileBytes = 0, checksum = 0, offset = 0, checkpointBytes = 0;
        var chunk = ReadOnlyMemory<byte>.Empty;

        var reader = new ProtoReader(manifest, bytes);
        while (reader.Next(out var tag))
        {
            switch (tag)
            {
                case Header << 3 | ProtoReader.Bytes: header = headers.Read(manifest, reader.ReadBytes()); break;
                case LastTerm << 3 | ProtoReader.Varint: lastTerm = reader.ReadNumber("the last term"); break;
                case LastIndex << 3 | ProtoReader.Varint: lastIndex = reader.ReadNumber("the last index"); break;
                case FileBytes << 3 | ProtoReader.Varint: fileBytes = reader.ReadNumber("the length"); break;
                case Checksum << 3 | ProtoReader.Varint: checksum = reader.ReadNumber("the checksum"); break;
                case Offset << 3 | ProtoReader.Varint: offset = reader.ReadNumber("the offset"); break;
                case CheckpointBytes << 3 | ProtoReader.Varint: checkpointBytes = reader.ReadNumber("the files' length"); break;
                case Chunk << 3 | ProtoReader.Bytes: chunk = reader.ReadBytes(); break;
                default: reader.Skip(tag); break;
            }
        }

        header = Fields.Present(manifest, "the header", header);
        var last = new EntryId(new Term(lastTerm), new LogIndex(lastIndex));
        Check(header, last, fileBytes, checksum, offset, chunk.Length);
        return new InstallSnapshot(header, last, fileBytes, (uint)checksum, offset, chunk) { CheckpointBytes = checkpointBytes };
    }

    // Checks what the receiver relies on, because the bytes are untrusted.
    private static void Check(MessageHeader header, EntryId last, long fileBytes, long checksum, long offset, int chunkBytes)
    {
        const string manifest = Manifests.InstallSnapshot;
        if (last.Index == LogIndex.Zero || last.Term == Term.Zero)
            throw new WireFormatException(manifest, "its snapshot contains no entry");
        if (last.Term > header.Term)
            throw new WireFormatException(manifest, "its snapshot has a later term than its leader");
        if (checksum > uint.MaxValue)
            throw new WireFormatException(manifest, "the checksum is longer than 32 bits");
        if (chunkBytes is 0 or > InstallSnapshot.ChunkBytesMax)
            throw new WireFormatException(
                manifest, $"its chunk has {chunkBytes} bytes; expected 1 to {InstallSnapshot.ChunkBytesMax}");
        if (offset > fileBytes - chunkBytes)
            throw new WireFormatException(manifest, "its chunk extends beyond the end of the snapshot");
    }
}
