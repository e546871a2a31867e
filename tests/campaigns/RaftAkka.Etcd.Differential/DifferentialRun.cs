using Google.Protobuf.Collections;
using Grpc.Core;

namespace RaftAkka.Etcd.Differential;

/// <summary>Chooses the requests, in rounds that each have other keys.</summary>
internal sealed class DifferentialRun(ServerPair pair, Random random) : IDisposable
{
    private const int RoundRequests = 400;
    private const int WatchesMax = 8;

    // No lease expires by itself in a round.
    private const int TimeToLiveMin = 86_400;

    private readonly WatchPair _watches = new(pair);
    private long _compacted;

    public long Events => _watches.Events;

    /// <summary>The token ends the run early, after a last comparison of the events.</summary>
    public async Task RunAsync(int requests, CancellationToken stop)
    {
        for (var round = 0; pair.Requests < requests && !stop.IsCancellationRequested; round++)
        {
            // These rounds have answers of several pages, and are slow.
            var hasLargeValues = round % 25 == 1;
            var next = new RandomEtcdRequests(random, pair, hasLargeValues) { Compacted = _compacted };
            var end = pair.Requests + (hasLargeValues ? RoundRequests / 2 : RoundRequests);
            while (pair.Requests < end && !stop.IsCancellationRequested) await StepAsync(next);

            if (round == 0) await ExpireAsync(next);
            await _watches.CancelAsync(_watches.Count);
            var all = ByteString.CopyFrom(0);
            await SendAsync(new DeleteRangeRequest { Key = all, RangeEnd = all, PrevKv = true });

            // The next round must not sort the keys of this one, which may be too many for a stable order.
            await CompactAsync(next, pair.Revision);
        }
    }

    public void Dispose() => _watches.Dispose();

    private static void Sort<T, TKey>(RepeatedField<T> items, Func<T, TKey> key)
    {
        var sorted = items.OrderBy(key).ToList();
        items.Clear();
        items.Add(sorted);
    }

    private static async Task<LeaseKeepAliveResponse> RenewAsync(
        ComparedServer server, LeaseKeepAliveRequest request, CallOptions options)
    {
        using var call = server.Leases.LeaseKeepAlive(options);
        await call.RequestStream.WriteAsync(request);
        await call.RequestStream.CompleteAsync();
        return await call.ResponseStream.ReadAllAsync().SingleAsync();
    }

    // The remaining time depends on the clocks, and etcd lists keys in any order.
    private static void AllowTime(LeaseTimeToLiveResponse answer)
    {
        if (answer.TTL > 0 && answer.TTL <= answer.GrantedTTL) answer.TTL = answer.GrantedTTL;
        Sort(answer.Keys, key => key.ToBase64());
    }

    private Task StepAsync(RandomEtcdRequests next) => random.Next(200) switch
    {
        < 48 => SendAsync(next.Range()),
        < 92 => SendAsync(next.Put()),
        < 102 => SendAsync(next.Delete()),
        < 160 => SendAsync(next.Transaction()),
        < 172 => SendAsync(new BadEtcdRequests(random, next).Next()),
        < 179 =>
            SendAsync(new LeaseGrantRequest { ID = next.LeaseId(), TTL = TimeToLiveMin + random.Next(99) }),
        < 181 => SendAsync(new LeaseRevokeRequest { ID = next.LeaseId() }),
        < 184 => SendAsync(new LeaseKeepAliveRequest { ID = next.LeaseId() }),
        < 188 => SendAsync(new LeaseTimeToLiveRequest { ID = next.LeaseId(), Keys = !next.Chance(3) }),
        < 189 => SendAsync(new LeaseLeasesRequest()),
        < 191 => CompactAsync(next, next.Revision()),
        _ when _watches.Count < WatchesMax => _watches.CreateAsync(next),
        _ => _watches.CancelAsync(WatchesMax / 2),
    };

    private async Task CompactAsync(RandomEtcdRequests next, long revision)
    {
        // Otherwise it is a matter of time whether a watch has read its events before.
        await _watches.PrepareForCompactionAsync();
        var request = new CompactionRequest { Revision = revision, Physical = true };
        var answer = await CompareAsync(request, (server, call) => server.Keys.CompactAsync(request, call));
        if (answer is not null) next.Compacted = _compacted = request.Revision;
    }

    private async Task ExpireAsync(RandomEtcdRequests next)
    {
        const long Id = 77;
        var key = next.Key();
        await SendAsync(new LeaseGrantRequest { ID = Id, TTL = 3 });
        await SendAsync(new PutRequest { Key = key, Lease = Id });
        foreach (var server in new[] { pair.Etcd, pair.Ours })
        {
            using var stream = new WatchRecorder(server);
            var watch = new WatchCreateRequest { Key = key, StartRevision = pair.Revision + 1 };
            var created = await stream.AskAsync(new WatchRequest { CreateRequest = watch });
            await stream.TakeAsync(created.WatchId, watch.StartRevision);
        }

        await SendAsync(new RangeRequest { Key = key });
    }

    private Task SendAsync(IMessage request) => request switch
    {
        RangeRequest it => CompareAsync(it, (server, call) => server.Keys.RangeAsync(it, call)),
        PutRequest it => CompareAsync(it, (server, call) => server.Keys.PutAsync(it, call)),
        DeleteRangeRequest it => CompareAsync(it, (server, call) => server.Keys.DeleteRangeAsync(it, call)),
        TxnRequest it => CompareAsync(it, (server, call) => server.Keys.TxnAsync(it, call)),
        CompactionRequest it => CompareAsync(it, (server, call) => server.Keys.CompactAsync(it, call)),
        LeaseGrantRequest it => CompareAsync(it, (server, call) => server.Leases.LeaseGrantAsync(it, call)),
        LeaseRevokeRequest it => CompareAsync(it, (server, call) => server.Leases.LeaseRevokeAsync(it, call)),
        LeaseKeepAliveRequest it => pair.CompareAsync(it, (server, call) => RenewAsync(server, it, call)),
        LeaseTimeToLiveRequest it =>
            CompareAsync(it, (server, call) => server.Leases.LeaseTimeToLiveAsync(it, call), AllowTime),
        LeaseLeasesRequest it => CompareAsync(
            it,
            (server, call) => server.Leases.LeaseLeasesAsync(it, call),
            answer => Sort(answer.Leases, lease => lease.ID)),
        _ => throw new ArgumentException($"No call has a {request.Descriptor.Name}.", nameof(request)),
    };

    private Task<TAnswer?> CompareAsync<TAnswer>(
        IMessage request, Func<ComparedServer, CallOptions, AsyncUnaryCall<TAnswer>> send,
        Action<TAnswer>? allow = null)
        where TAnswer : class, IMessage, new()
    {
        if (random.Next(3) > 0 || JsonCalls.PathOf(request) is not { } path)
            return pair.CompareAsync(request, (server, call) => send(server, call).ResponseAsync, allow);

        var json = new JsonSerializerStyle(random).Write(request);
        pair.Count("sent as JSON");
        return pair.CompareAsync(request, SendJsonAsync, allow);

        async Task<TAnswer> SendJsonAsync(ComparedServer server, CallOptions call)
        {
            try
            {
                return await JsonCalls.SendAsync<TAnswer>(server, path, json);
            }
            catch (RpcException error) when (server == pair.Etcd && JsonCalls.IsUnreadable(error))
            {
                pair.Count("sent as JSON, in a spelling for another version of etcd");
                return await send(server, call);
            }
        }
    }
}
