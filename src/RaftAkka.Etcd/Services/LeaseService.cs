using RaftAkka.Etcd.Calls;
using RaftAkka.Etcd.Proto;
using RaftAkka.KeyValue.Data;

namespace RaftAkka.Etcd.Services;

/// <summary>The service <c>etcdserverpb.Lease</c>.</summary>
internal static class LeaseService
{
    // etcd's minimum with its default election timeout.
    private const long SecondsMin = 2;

    // A client renews all its leases on one stream. Renewals in flight together share a write to the disk.
    private const int RenewalsInFlightMax = 128;

    // The memory of a stream covers a few renewals. It gets no more while other streams could lack memory.
    private const int CoveredRenewals = 4;
    private const int RenewalBytes = 2048;

    private const int ChecksInFlightMax = 16;

    public static async Task<LeaseGrantResponse> GrantAsync(LeaseGrantRequest request, EndpointCall call)
    {
        if (request.TTL > KeyValueLimits.TimeToLiveMax.TotalSeconds) throw EtcdErrors.LeaseTooLong;

        var seconds = Math.Max(SecondsMin, request.TTL);
        var (revision, id) =
            await call.Store.GrantAsync(new LeaseId(request.ID), TimeSpan.FromSeconds(seconds), call.Aborted);
        return new LeaseGrantResponse { Header = call.Header(revision), ID = id.Value, TTL = seconds };
    }

    public static async Task<LeaseRevokeResponse> RevokeAsync(
        LeaseRevokeRequest request, EndpointCall call) =>
        new() { Header = call.Header(await call.Store.RevokeAsync(new LeaseId(request.ID), call.Aborted)) };

    public static async Task<LeaseTimeToLiveResponse> TimeToLiveAsync(
        LeaseTimeToLiveRequest request, EndpointCall call)
    {
        var (revision, found) = await ReadAsync(new LeaseId(request.ID), request.Keys, call);
        var response =
            new LeaseTimeToLiveResponse { Header = call.Header(revision), ID = request.ID, TTL = -1 };
        if (found is null) return response;

        response.TTL = Math.Max(0, (long)found.Lease.Remaining.TotalSeconds);
        response.GrantedTTL = Seconds(found.Lease.TimeToLive);
        if (request.Keys) response.Keys.AddRange(found.Keys.Select(KeyResponses.Bytes));
        return response;
    }

    public static async Task<LeaseLeasesResponse> ListAsync(LeaseLeasesRequest _, EndpointCall call)
    {
        var (revision, leases) = await call.Store.ListLeasesAsync(call.Aborted);

        // As in etcd, a user needs the right to read the keys of all leases.
        if (IsLimitedUser(call))
            foreach (var some in leases.Chunk(ChecksInFlightMax)) await Task.WhenAll(some.Select(CheckAsync));
        return new LeaseLeasesResponse
        {
            Header = call.Header(revision),
            Leases = { leases.Select(lease => new LeaseStatus { ID = lease.Value }) },
        };

        async Task CheckAsync(LeaseId lease)
        {
            using var part = call.Part();
            await ReadAsync(lease, withKeys: true, part);
        }
    }

    public static async Task KeepAliveAsync(
        CallStream<LeaseKeepAliveRequest, LeaseKeepAliveResponse> stream, EndpointCall call,
        CancellationToken stop)
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var (answers, last, memory) = (new Queue<Task>(), Task.CompletedTask, call.Backend.Renewals);
        try
        {
            while (await stream.ReadAsync(ended.Token) is { } request)
            {
                var max = memory.Used < memory.Max / 2 ? RenewalsInFlightMax : CoveredRenewals;
                while (answers.TryPeek(out var oldest) && (oldest.IsCompleted || answers.Count >= max))
                    await answers.Dequeue();
                answers.Enqueue(last = AnswerAsync(request.ID, last, answers.Count >= CoveredRenewals));
            }
        }
        finally
        {
            await last;   // If its failure has canceled the read, the caller gets that failure.
        }

        async Task AnswerAsync(long id, Task earlier, bool isCounted)
        {
            if (isCounted) call.Charge(RenewalBytes);
            try
            {
                var renewal = RenewAsync(id, call, ended.Token);
                await earlier;
                await stream.WriteAsync(await renewal);
            }
            catch
            {
                await ended.CancelAsync();
                throw;
            }

            if (isCounted) call.Release(RenewalBytes);
        }
    }

    private static bool IsLimitedUser(EndpointCall call) =>
        call.Caller.Rights.User is not null && !call.ReadsAllKeys;

    private static async Task<(long Revision, LeaseDetails? Lease)> ReadAsync(
        LeaseId id, bool withKeys, EndpointCall call)
    {
        var (revision, found) =
            await call.Store.GetLeaseAsync(id, withKeys, call.Aborted, maySearch: !IsLimitedUser(call));
        foreach (var key in found?.Keys ?? []) call.CheckWatch(new WatchQuery(key));   // A name is data, too.
        return (revision, found);
    }

    private static async Task<LeaseKeepAliveResponse> RenewAsync(
        long id, EndpointCall call, CancellationToken stop)
    {
        using var part = call.Part();
        var (revision, time) = await part.Store.RenewAsync(new LeaseId(id), stop);
        return new LeaseKeepAliveResponse
        {
            Header = call.Header(revision),
            ID = id,
            TTL = time is { } granted ? Seconds(granted) : 0,
        };
    }

    // A native client can grant less than a second, and 0 would say that the lease has expired.
    private static long Seconds(TimeSpan time) => Math.Max(1, (long)time.TotalSeconds);
}
