using RaftAkka.Etcd.Calls;
using RaftAkka.Etcd.Proto;
using RaftAkka.KeyValue;
using RaftAkka.KeyValue.Data;
using RaftAkka.KeyValue.Wire;
using RaftAkka.Protocol;

namespace RaftAkka.Etcd.Services;

/// <summary>The service <c>etcdserverpb.KV</c>.</summary>
internal static class KeyService
{
    public static async Task<RangeResponse> RangeAsync(RangeRequest request, EndpointCall call)
    {
        var (query, reads) = (KeyRequests.Range(request), Reads(request.Serializable));
        if (query is { Keys.IsKey: false, SortBy: RangeSort.Key })
            return await new PagedRange(query, reads, call).ReadAsync();

        var result = await call.Store.RangeAsync(query, reads, call.Aborted);
        return KeyResponses.Range(result, call.Header(result.Revision));
    }

    public static async Task<PutResponse> PutAsync(PutRequest request, EndpointCall call)
    {
        if (request.PrevKv) await call.QueueForAnswerAsync();
        var result = await call.Store.PutAsync(KeyRequests.Put(request), call.Aborted);
        return KeyResponses.Put(result, call.Header(result.KeyVersion.ModRevision));
    }

    public static async Task<DeleteRangeResponse> DeleteAsync(DeleteRangeRequest request, EndpointCall call)
    {
        if (request.PrevKv) await call.QueueForAnswerAsync();
        var result = await call.Store.DeleteAsync(KeyRequests.Delete(request), call.Aborted);
        return KeyResponses.Delete(result, call.Header(result.Revision));
    }

    public static async Task<TxnResponse> TransactAsync(TxnRequest request, EndpointCall call)
    {
        var max = call.Backend.Options.TransactionOperationsMax;
        var transaction = KeyRequests.Transaction(request, max);
        var isLong = max > KeyValueLimits.OperationsMax && TransactionRules.IsLong(transaction);
        if (KeyRequests.ReturnsEntries(request)) await call.QueueForAnswerAsync();
        var result = await call.Store.TransactAsync(
            transaction, Reads(KeyRequests.IsSerializable(request)), call.Aborted,
            isLong ? Dialect.LongEtcd : Dialect.Etcd);
        return KeyResponses.Transaction(result, call.Header(result.Revision));
    }

    public static async Task<CompactionResponse> CompactAsync(CompactionRequest request, EndpointCall call) =>
        new() { Header = call.Header(await call.Store.CompactAsync(request.Revision, call.Aborted)) };

    private static ReadConsistency Reads(bool isSerializable) =>
        isSerializable ? ReadConsistency.Stale : ReadConsistency.Linearizable;
}
