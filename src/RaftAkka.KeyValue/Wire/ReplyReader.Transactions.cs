using RaftAkka.KeyValue.Data;

namespace RaftAkka.KeyValue.Wire;

internal static partial class ReplyReader
{
    public static long? Revision(ReadOnlyMemory<byte> bytes)
    {
        var reader = Body(bytes);
        var revision = reader.I64();
        return reader.EndsHere ? revision : null;
    }

    public static KeyValueStatus? StoreStatus(ReadOnlyMemory<byte> bytes)
    {
        var reader = Body(bytes);
        var status = new KeyValueStatus(
            reader.I64(), reader.I64(), reader.I64(), reader.I64(), reader.I64(), SettingsCodec.Read(ref reader));
        return reader.EndsHere ? status : null;
    }

    public static RangeResult? Range(ReadOnlyMemory<byte> bytes)
    {
        var reader = Body(bytes);
        var result = ResultOf(ref reader, reader.I64(), levels: 0);
        return reader.EndsHere ? result as RangeResult : null;
    }

    public static TransactionResult? Transaction(ReadOnlyMemory<byte> bytes)
    {
        var reader = Body(bytes);
        var succeeded = reader.Flag();
        var result = TransactionOf(ref reader, succeeded, reader.I64(), KeyValueLimits.OperationsMax);
        return reader.EndsHere ? result : null;
    }

    private static TransactionResult TransactionOf(ref ByteReader reader, bool succeeded, long revision, int levels)
    {
        var results = new OperationResult[reader.ListLength(levels > 0 ? EtcdLimits.LongOperationsMax : 0)];
        for (var i = 0; i < results.Length; i++) results[i] = ResultOf(ref reader, revision, levels - 1);
        return new TransactionResult(succeeded, revision, results);
    }

    private static OperationResult ResultOf(ref ByteReader reader, long revision, int levels)
    {
        switch (reader.U8(max: Reply.PreviousEntries))
        {
            case Reply.PutResult: return new PutResult(Version(ref reader));
            case Reply.DeleteResult: return new DeleteRangeResult(reader.I64());
            case Reply.RangeResult: return RangeOf(ref reader, revision);
            case Reply.NestedResult: return TransactionOf(ref reader, reader.Flag(), revision, levels);
            case Reply.PreviousEntries when reader.U8() == Reply.RangeResult:
                var previous = RangeOf(ref reader, revision);
                var kind = reader.U8();
                var first = previous.Entries is [var entry, ..] ? entry : null;
                if (kind == Reply.PutResult) return new PutResult(Version(ref reader)) { Previous = first };
                if (kind == Reply.DeleteResult) return new DeleteRangeResult(reader.I64()) { Previous = previous.Entries };
                break;
        }

        reader.Fail();
        return new DeleteRangeResult(0);
    }

    /// <summary>Decodes the answer to a get as the result of a range query for that key.</summary>
    public static RangeResult? GetAsRange(ReadOnlyMemory<byte> key, ReadOnlyMemory<byte> bytes) =>
        TryGet(key, bytes, out var entry)
            ? new RangeResult(FirstRevision(bytes), entry is null ? [] : [entry], entry is null ? 0 : 1, HasMore: false)
            : null;

    /// <summary>The store's revision in a valid answer that begins with it.</summary>
    public static long FirstRevision(ReadOnlyMemory<byte> bytes) => Body(bytes).I64();

    private static RangeResult RangeOf(ref ByteReader reader, long revision)
    {
        var (count, hasMore) = (reader.I64(), reader.Flag());
        var entries = Entries(ref reader);
        return new RangeResult(revision, entries, count, hasMore);
    }
}
