using Google.Protobuf;
using RaftAkka.Etcd.Proto;
using RaftAkka.KeyValue.Data;

namespace RaftAkka.Etcd.Services;

/// <summary>Translates the store's results into etcd's responses. They share the results' bytes.</summary>
internal static class KeyResponses
{
    public static ByteString Bytes(ReadOnlyMemory<byte> bytes) => UnsafeByteOperations.UnsafeWrap(bytes);

    public static Proto.KeyValue Entry(KeyValueEntry entry) => new()
    {
        Key = Bytes(entry.Key),
        Value = Bytes(entry.Value),
        CreateRevision = entry.CreateRevision,
        ModRevision = entry.ModRevision,
        Version = entry.Version,
        Lease = entry.Lease.Value,
    };

    public static Event Change(KeyValueChange change) => new()
    {
        Type = change.IsDelete ? Event.Types.EventType.Delete : Event.Types.EventType.Put,
        Kv = Entry(change.Entry),
        PrevKv = change.Previous is { } previous ? Entry(previous) : null,
    };

    public static RangeResponse Range(RangeResult result, ResponseHeader header)
    {
        var response = new RangeResponse { Header = header, Count = result.Count, More = result.HasMore };
        response.Kvs.Capacity = result.Entries.Count;
        for (var at = 0; at < result.Entries.Count; at++) response.Kvs.Add(Entry(result.Entries[at]));
        return response;
    }

    public static PutResponse Put(PutResult result, ResponseHeader header) =>
        new() { Header = header, PrevKv = result.Previous is { } previous ? Entry(previous) : null };

    public static DeleteRangeResponse Delete(DeleteRangeResult result, ResponseHeader header) =>
        new() { Header = header, Deleted = result.Deleted, PrevKvs = { result.Previous.Select(Entry) } };

    public static TxnResponse Transaction(TransactionResult result, ResponseHeader header)
    {
        var response = new TxnResponse { Header = header, Succeeded = result.Succeeded };
        for (var at = 0; at < result.Results.Count; at++) response.Responses.Add(Inner(result.Results[at]));
        return response;
    }

    // As in etcd, the header of an inner response has only a revision, and that of a transaction is empty.
    private static ResponseOp Inner(OperationResult result) => result switch
    {
        RangeResult range => new() { ResponseRange = Range(range, new() { Revision = range.Revision }) },
        PutResult put => new() { ResponsePut = Put(put, new() { Revision = put.KeyVersion.ModRevision }) },
        DeleteRangeResult delete =>
            new() { ResponseDeleteRange = Delete(delete, new() { Revision = delete.Revision }) },
        _ => new() { ResponseTxn = Transaction((TransactionResult)result, new()) },
    };
}
