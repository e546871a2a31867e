using Google.Protobuf;
using Grpc.Core;
using RaftAkka.Etcd.Calls;
using RaftAkka.Etcd.Proto;
using RaftAkka.KeyValue;
using RaftAkka.KeyValue.Data;
using RaftAkka.KeyValue.Etcd;
using RaftAkka.Protocol;

namespace RaftAkka.Etcd.Services;

/// <summary>
/// Answers a range in the order of its keys, whatever its size. It keeps the store's pages while half of the
/// endpoint's memory is free. Otherwise it only measures them, and the answer reads them again. A shorter
/// answer would not do: Kubernetes also lists without a limit, and a client may take it for the last page.
/// </summary>
internal sealed class PagedRange(RangeQuery query, ReadConsistency reads, EndpointCall call)
{
    private readonly long _heldBefore = call.Held;

    public async Task<RangeResponse> ReadAsync()
    {
        var (memory, bytes, isKept) = (call.Backend.Memory, 0L, true);
        RangeResponse? response = null;
        try
        {
            for (var pages = call.Store.Pages(query, reads, call.Aborted); pages.HasNext;)
            {
                var page = await pages.NextAsync();
                if (response is null && WholeRanges.IsWhole(query, page))
                    return KeyResponses.Range(page, call.Header(page.Revision));

                var part = PartOf(page);
                response ??= new() { Header = call.Header(page.Revision), Count = page.Count };
                (response.More, bytes) = (page.HasMore, bytes + part.CalculateSize());
                isKept &= memory.Used <= memory.Max / 2;
                if (isKept) response.Kvs.AddRange(part.Kvs);
                else Drop(response);
            }
        }
        catch (EtcdStoreException lost) when (lost.Error == EtcdError.Compacted && query.Revision == 0)
        {
            throw EtcdErrors.Of(
                StatusCode.Unavailable, "raftakka: a compaction has overtaken the read. Repeat it.");
        }

        var revision = query.Revision > 0 ? query.Revision : response!.Header.Revision;
        if (!isKept) call.Rest = new(PartsAsync(query with { Revision = revision }), bytes);
        return response!;
    }

    // A call that holds no page can wait for memory, because no other call waits for it.
    private void Drop(RangeResponse response)
    {
        response.Kvs.Clear();
        call.Release(call.Held - _heldBefore);
        call.WaitsForMemory = true;
    }

    private async IAsyncEnumerable<IMessage> PartsAsync(RangeQuery again)
    {
        for (var pages = call.Store.Pages(again, reads, call.Aborted); pages.HasNext;)
        {
            var part = PartOf(await pages.NextAsync());
            yield return part;
            part.Kvs.Clear();   // The enumerators keep the part until they have the next one.
            call.Release(call.Held - _heldBefore);
        }
    }

    private RangeResponse PartOf(RangeResult page)
    {
        call.Charge(EndpointCall.ItemBytes * page.Entries.Count);
        return new() { Kvs = { page.Entries.Select(KeyResponses.Entry) } };
    }
}
