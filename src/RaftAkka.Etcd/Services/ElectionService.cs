using Grpc.Core;
using RaftAkka.Access;
using RaftAkka.Etcd.Calls;
using RaftAkka.Etcd.Proto;
using RaftAkka.KeyValue.Data;
using RaftAkka.KeyValue.Etcd;
using RaftAkka.Protocol;

namespace RaftAkka.Etcd.Services;

/// <summary>The service <c>v3electionpb.Election</c>.</summary>
internal static class ElectionService
{
    // An observer's call already counts the name and this much more of its leader's key. A campaign adds only
    // a lease to the name, so its election never ends an observer for lack of memory.
    private const int CoveredSuffixBytes = 256;

    private static RpcException NotLeader => EtcdErrors.Of(StatusCode.Unknown, "election: not leader");

    public static async Task<CampaignResponse> CampaignAsync(
        CampaignRequest request, EndpointCall call, CancellationToken stop)
    {
        var (own, revision) =
            await new LockLine(request.Name, call).AcquireAsync(request.Lease, request.Value, stop);
        if (own is null) throw NotLeader;

        var leader = new LeaderKey
        {
            Name = request.Name,
            Key = KeyResponses.Bytes(own.Key),
            Rev = own.CreateRevision,
            Lease = own.Lease.Value,
        };
        return new CampaignResponse { Header = call.Header(revision), Leader = leader };
    }

    public static async Task<ProclaimResponse> ProclaimAsync(ProclaimRequest request, EndpointCall call)
    {
        var result = await AsLeaderAsync(request.Leader, call, key =>
            new Operation.PutOperation(key, request.Value.Memory, LeaseId.None) { KeepsLease = true });
        return result.Succeeded
            ? new ProclaimResponse { Header = call.Header(result.Revision) }
            : throw NotLeader;
    }

    public static async Task<ResignResponse> ResignAsync(ResignRequest request, EndpointCall call)
    {
        var result = await AsLeaderAsync(request.Leader, call, key => Operation.Delete(key));
        return new ResignResponse { Header = call.Header(result.Revision) };
    }

    public static async Task<LeaderResponse> LeaderAsync(LeaderRequest request, EndpointCall call)
    {
        var found = await new LockLine(request.Name, call).OwnerAsync(call, call.Aborted);
        return found.Entry is { } leader
            ? Response(leader, found.Revision, call)
            : throw EtcdErrors.Of(StatusCode.Unknown, "election: no leader");
    }

    public static async Task ObserveAsync(
        CallStream<LeaderRequest, LeaderResponse> stream, EndpointCall call, CancellationToken stop)
    {
        var name = (await stream.ReadAsync(stop) ?? new LeaderRequest()).Name;
        var (line, told) = (new LockLine(name, call), 0L);
        var all = new WatchQuery(line.Keys);
        await call.Caller.CheckAsync(Roles.Read, EtcdStore.RequestOf(all), stop);
        using var need = call.NeedWatch(all);
        while (true)
        {
            var (key, revision) = await TellLeaderAsync();
            if (key is null) await line.WaitForChangeAsync(line.Keys, ChangeKind.Put, revision, stop);
            else
            {
                told = await FollowAsync(key, revision, stream, call, stop) ?? told;
                call.Release(CostOf(key.Length));
            }
        }

        long CostOf(int key) => EndpointCall.Copies * Math.Max(0, key - name.Length - CoveredSuffixBytes);

        // The value is released at once. The key stays in memory while its leader lasts.
        async Task<(byte[]? Key, long Revision)> TellLeaderAsync()
        {
            using var part = call.Part();
            var found = await line.OwnerAsync(part, stop);
            if (found.Entry is not { } leader) return (null, found.Revision);

            call.Reserve(CostOf(leader.Key.Length));
            if (leader.ModRevision != told) await stream.WriteAsync(Response(leader, found.Revision, call));
            told = leader.ModRevision;
            return (leader.Key.ToArray(), found.Revision);
        }
    }

    // Sends the leader's proclamations until its key is gone. Returns the revision of the last one, if any.
    private static async Task<long?> FollowAsync(
        byte[] key, long after, CallStream<LeaderRequest, LeaderResponse> stream, EndpointCall call,
        CancellationToken stop)
    {
        using var part = call.Part();
        using var watch = LockLine.Watch(new WatchQuery(key), after, part);
        long? told = null;
        try
        {
            while (await watch.NextAsync(stop) is { IsDelete: false } change)
            {
                told = change.Revision;
                await stream.WriteAsync(Response(change.Entry, change.Revision, call));
            }
        }
        catch (EtcdStoreException lost) when (lost.Error == EtcdError.Compacted)
        {
            // The caller reads the current leader next.
        }

        return told;
    }

    private static LeaderResponse Response(KeyValueEntry leader, long revision, EndpointCall call) =>
        new() { Header = call.Header(revision), Kv = KeyResponses.Entry(leader) };

    private static Task<TransactionResult> AsLeaderAsync(
        LeaderKey? leader, EndpointCall call, Func<ReadOnlyMemory<byte>, Operation> operation)
    {
        if (leader is null) throw EtcdErrors.Of(StatusCode.Unknown, "\"leader\" field must be provided");
        if (leader.Key.IsEmpty) throw EtcdErrors.EmptyKey;

        var transaction = new Transaction
        {
            If = [Condition.Exists(leader.Key.Memory), LockLine.CreatedAt(leader.Key.Memory, leader.Rev)],
            Then = [operation(leader.Key.Memory)],
        };
        return call.Store.TransactAsync(transaction, ReadConsistency.Linearizable, call.Aborted);
    }
}
