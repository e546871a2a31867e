using RaftAkka.KeyValue.Data;
using RaftAkka.KeyValue.Storage;

namespace RaftAkka.KeyValue.Wire;

// The results of transactions, and of what came with them.
internal static partial class Reply
{
    public const byte PutResult = 1;
    public const byte DeleteResult = 2;
    public const byte RangeResult = 3;
    public const byte NestedResult = 4;
    public const byte PreviousEntries = 5;

    public static byte[] Compacted(long earliest)
    {
        var writer = new ByteWriter(HeaderBytes + sizeof(long));
        writer.U8(FormatVersion);
        writer.U8((byte)ReplyStatus.Compacted);
        writer.I64(earliest);
        return writer.Done();
    }

    /// <summary>The answer to a request whose only result is the store's revision.</summary>
    public static byte[] Revision(long revision)
    {
        var writer = Begin(sizeof(long));
        writer.I64(revision);
        return writer.Done();
    }

    public static byte[] Status(KeyValueState state)
    {
        var writer = BeginGrowing(state.Revision);
        writer.I64(state.EarliestRevision);
        writer.I64(state.Count);
        writer.I64(state.Bytes);
        writer.I64(state.HistoryBytes);
        SettingsCodec.Write(writer, state.Settings);
        return writer.Done();
    }

    public static byte[] Range(long revision, in FoundRange found, bool keysOnly)
    {
        var writer = BeginGrowing(revision);
        WriteRange(writer, found, keysOnly);
        return writer.Done();
    }

    public static byte[] Transaction(bool succeeded, long revision, int count, ReadOnlySpan<byte> results)
    {
        var head = new GrowingWriter();
        head.ListLength(count);
        var writer = Begin(1 + sizeof(long) + head.Length + results.Length);
        writer.Flag(succeeded);
        writer.I64(revision);
        writer.Encoded(head.Done());
        writer.Encoded(results);
        return writer.Done();
    }

    public static void WritePut(GrowingWriter writer, KeyVersion version)
    {
        writer.U8(PutResult);
        Write(writer, version);
    }

    public static void WriteDelete(GrowingWriter writer, int deleted)
    {
        writer.U8(DeleteResult);
        writer.I64(deleted);
    }

    public static void WriteRange(GrowingWriter writer, in FoundRange found, bool keysOnly)
    {
        writer.U8(RangeResult);
        writer.I64(found.Count);
        writer.Flag(found.HasMore);
        writer.U32(found.Entries.Count);
        writer.Reserve(found.Bytes);
        foreach (var entry in found.Entries)
        {
            writer.Key(entry.Key);
            Write(writer, entry.Version);
            writer.Value(keysOnly ? [] : entry.Value);
        }
    }

    public static void WriteNested(GrowingWriter writer, bool succeeded, int count)
    {
        writer.U8(NestedResult);
        writer.Flag(succeeded);
        writer.ListLength(count);
    }

    public static GrowingWriter BeginGrowing(long revision)
    {
        var writer = new GrowingWriter();
        writer.U8(FormatVersion);
        writer.U8((byte)ReplyStatus.Done);
        writer.I64(revision);
        return writer;
    }

    public static void Write(GrowingWriter writer, KeyVersion version)
    {
        writer.I64(version.CreateRevision);
        writer.I64(version.ModRevision);
        writer.I64(version.EncodedVersion);
        if (!version.Lease.IsNone) writer.I64(version.Lease.Value);
    }
}
