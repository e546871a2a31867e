using Google.Protobuf;
using Grpc.Core;
using RaftAkka.Etcd.Calls;
using RaftAkka.Etcd.Proto;

namespace RaftAkka.Etcd.Services;

/// <summary>A method of etcd's API.</summary>
/// <param name="Service">The gRPC service.</param>
/// <param name="Name">The gRPC method.</param>
/// <param name="Paths">The JSON gateway's paths, below <c>/v3/</c>.</param>
internal sealed record EtcdRoute(string Service, string Name, params string[] Paths)
{
    /// <summary>Whether a call can last for any time.</summary>
    public bool IsLasting { get; init; }

    /// <summary>Whether the client sends a stream of requests.</summary>
    public bool IsDuplex { get; init; }

    /// <summary>Whether the method renews leases.</summary>
    public bool Renews { get; init; }

    public Admission Admission { get; init; }
}

/// <summary>A protocol that serves the methods.</summary>
internal interface IRouteBinder
{
    void Unary<TRequest, TResponse>(EtcdRoute route, Func<TRequest, EndpointCall, Task<TResponse>> serve)
        where TRequest : class, IMessage<TRequest>, new()
        where TResponse : class, IMessage;

    void Streaming<TRequest, TResponse>(
        EtcdRoute route, Func<CallStream<TRequest, TResponse>, EndpointCall, Task> serve)
        where TRequest : class, IMessage<TRequest>, new()
        where TResponse : class, IMessage;
}

/// <summary>Lists the methods of etcd's API, and gives each one etcd's errors.</summary>
internal sealed class EtcdRoutes(ClusterService cluster, AuthService auth, IRouteBinder binder)
{
    private const string Keys = "etcdserverpb.KV";
    private const string Leases = "etcdserverpb.Lease";
    private const string Maintenance = "etcdserverpb.Maintenance";
    private const string Locks = "v3lockpb.Lock";
    private const string Elections = "v3electionpb.Election";
    private const string Health = "grpc.health.v1.Health";

    // The beginnings of gRPC paths and gateway paths, and what to use instead.
    private static readonly (string Grpc, string Json, string Advice)[] Unserved =
    [
        ("/etcdserverpb.Cluster/", "/cluster/", "change members with 'raftakka member'"),
        ("/etcdserverpb.Maintenance/Downgrade", "/maintenance/downgrade",
            "there are no downgrades. Restore a backup with 'raftakka restore'"),
        ("/etcdserverpb.KV/RangeStream", "/kv/rangestream", "use Range, with a limit for large ranges"),
        ("/v2/", "/v2/", "the v2 API is not served. Use the v3 API"),
    ];

    /// <summary>The error for a path that is not served; null if etcd does not have it either.</summary>
    public static RpcException? AdviceFor(string path) =>
        Unserved.FirstOrDefault(one => path.StartsWith(one.Grpc, StringComparison.Ordinal)
            || path.StartsWith(one.Json, StringComparison.Ordinal)).Advice is { } advice
            ? EtcdErrors.Of(StatusCode.Unimplemented, $"raftakka: {advice}.")
            : null;

    /// <summary>Finds out who calls, and refuses a caller who may not begin the call.</summary>
    public static async ValueTask AdmitAsync(EtcdRoute route, EndpointCall call)
    {
        using var stop = call.Backend.Opened.IsCompleted ? null : call.LinkEnds();
        try
        {
            await call.Caller.AdmitAsync(route.Admission, stop?.Token ?? call.Aborted);
        }
        catch (Exception failure)
        {
            throw Translate(failure, route, call);
        }
    }

    public void BindAll()
    {
        Add<RangeRequest, RangeResponse>(new(Keys, "Range", "kv/range"), KeyService.RangeAsync);
        Add<PutRequest, PutResponse>(new(Keys, "Put", "kv/put"), KeyService.PutAsync);
        Add<DeleteRangeRequest, DeleteRangeResponse>(
            new(Keys, "DeleteRange", "kv/deleterange"), KeyService.DeleteAsync);
        Add<TxnRequest, TxnResponse>(new(Keys, "Txn", "kv/txn"), KeyService.TransactAsync);
        Add<CompactionRequest, CompactionResponse>(
            new(Keys, "Compact", "kv/compaction"), KeyService.CompactAsync);
        AddStream<WatchRequest, WatchResponse>(
            new("etcdserverpb.Watch", "Watch", "watch") { IsDuplex = true }, WatchService.WatchAsync);
        BindLeases();
        BindLocks();
        BindCluster();
        auth.Bind(this);
    }

    private void BindLeases()
    {
        Add<LeaseGrantRequest, LeaseGrantResponse>(
            new(Leases, "LeaseGrant", "lease/grant"), LeaseService.GrantAsync);
        Add<LeaseRevokeRequest, LeaseRevokeResponse>(
            new(Leases, "LeaseRevoke", "lease/revoke", "kv/lease/revoke"), LeaseService.RevokeAsync);
        Add<LeaseTimeToLiveRequest, LeaseTimeToLiveResponse>(
            new(Leases, "LeaseTimeToLive", "lease/timetolive", "kv/lease/timetolive"),
            LeaseService.TimeToLiveAsync);
        Add<LeaseLeasesRequest, LeaseLeasesResponse>(
            new(Leases, "LeaseLeases", "lease/leases", "kv/lease/leases"), LeaseService.ListAsync);
        AddStream<LeaseKeepAliveRequest, LeaseKeepAliveResponse>(
            new(Leases, "LeaseKeepAlive", "lease/keepalive") { IsDuplex = true, Renews = true },
            LeaseService.KeepAliveAsync);
    }

    private void BindLocks()
    {
        AddWaiting<LockRequest, LockResponse>(new(Locks, "Lock", "lock/lock"), LockService.LockAsync);
        Add<UnlockRequest, UnlockResponse>(new(Locks, "Unlock", "lock/unlock"), LockService.UnlockAsync);
        AddWaiting<CampaignRequest, CampaignResponse>(
            new(Elections, "Campaign", "election/campaign"), ElectionService.CampaignAsync);
        Add<ProclaimRequest, ProclaimResponse>(
            new(Elections, "Proclaim", "election/proclaim"), ElectionService.ProclaimAsync);
        Add<LeaderRequest, LeaderResponse>(
            new(Elections, "Leader", "election/leader"), ElectionService.LeaderAsync);
        Add<ResignRequest, ResignResponse>(
            new(Elections, "Resign", "election/resign"), ElectionService.ResignAsync);
        AddStream<LeaderRequest, LeaderResponse>(
            new(Elections, "Observe", "election/observe"), ElectionService.ObserveAsync);
    }

    private void BindCluster()
    {
        Add<MemberListRequest, MemberListResponse>(
            Local("etcdserverpb.Cluster", "MemberList", "cluster/member/list"), cluster.ListMembersAsync);
        Add<StatusRequest, StatusResponse>(
            Local(Maintenance, "Status", "maintenance/status"), cluster.StatusAsync);
        Add<AlarmRequest, AlarmResponse>(
            Local(Maintenance, "Alarm", "maintenance/alarm"), cluster.AlarmAsync);
        Add<DefragmentRequest, DefragmentResponse>(
            Local(Maintenance, "Defragment", "maintenance/defragment"), cluster.DefragmentAsync);
        AddStream<SnapshotRequest, SnapshotResponse>(
            Unguarded("Snapshot", "maintenance/snapshot"), SnapshotService.SendAsync);
        Add<HashRequest, HashResponse>(Local(Maintenance, "Hash", "maintenance/hash"), cluster.HashAsync);
        Add<HashKVRequest, HashKVResponse>(
            Local(Maintenance, "HashKV", "maintenance/hashkv"), cluster.HashKeysAsync);
        Add<MoveLeaderRequest, MoveLeaderResponse>(
            Unguarded("MoveLeader", "maintenance/transfer-leadership"), cluster.MoveLeaderAsync);
        Add<HealthCheckRequest, HealthCheckResponse>(new(Health, "Check"), cluster.CheckHealthAsync);
        AddStream<HealthCheckRequest, HealthCheckResponse>(new(Health, "Watch"), cluster.WatchHealthAsync);

        static EtcdRoute Local(string service, string name, string path) =>
            new(service, name, path) { Admission = Admission.Local };

        static EtcdRoute Unguarded(string name, string path) =>
            new(Maintenance, name, path) { Admission = Admission.Unguarded };
    }

    public void Add<TRequest, TResponse>(
        EtcdRoute route, Func<TRequest, EndpointCall, Task<TResponse>> serve)
        where TRequest : class, IMessage<TRequest>, new()
        where TResponse : class, IMessage =>
        binder.Unary<TRequest, TResponse>(route, async (request, call) =>
        {
            try
            {
                if (request.CalculateSize() > call.Backend.Options.RequestBytesMax)
                    throw EtcdErrors.RequestTooLarge;
                if (call.RequiresLeader) await call.Backend.Member.RequireLeaderAsync(call.Aborted);
                return await serve(request, call);
            }
            catch (Exception failure)
            {
                throw call.Fail(Translate(failure, route, call));
            }
        });

    private void AddWaiting<TRequest, TResponse>(
        EtcdRoute route, Func<TRequest, EndpointCall, CancellationToken, Task<TResponse>> serve)
        where TRequest : class, IMessage<TRequest>, new()
        where TResponse : class, IMessage =>
        Add<TRequest, TResponse>(route with { IsLasting = true }, async (request, call) =>
        {
            using var stop = call.LinkEnds();
            return await serve(request, call, stop.Token);
        });

    private void AddStream<TRequest, TResponse>(
        EtcdRoute route, Func<CallStream<TRequest, TResponse>, EndpointCall, CancellationToken, Task> serve)
        where TRequest : class, IMessage<TRequest>, new()
        where TResponse : class, IMessage =>
        binder.Streaming<TRequest, TResponse>(route with { IsLasting = true }, async (stream, call) =>
        {
            using var stop = call.LinkEnds();
            try
            {
                stop.Token.ThrowIfCancellationRequested();
                if (call.RequiresLeader) await call.Backend.Member.RequireLeaderAsync(stop.Token);
                await serve(stream, call, stop.Token);
            }
            catch (Exception failure)
            {
                throw call.Fail(Translate(failure, route, call, stop.IsCancellationRequested));
            }
        });

    private static RpcException Translate(
        Exception failure, EtcdRoute route, EndpointCall call, bool wasStopped = false)
    {
        if (call.Aborted.IsCancellationRequested || failure is IOException) return EtcdErrors.Canceled;
        if (wasStopped || failure is OperationCanceledException)
            return call.Backend.Stopping.IsCancellationRequested ? EtcdErrors.Stopped
                : call.Caller.Lasting?.Error is { } lost ? new RpcException(lost)
                : EtcdErrors.NoLeader;

        var error = EtcdErrors.From(failure) ?? call.Backend.Unexpected(route.Name, failure);

        // etcd's locks and elections are clients of its store, and pass on only the text of its errors.
        return route.Service is Locks or Elections
            && error.StatusCode is StatusCode.NotFound or StatusCode.InvalidArgument
            ? EtcdErrors.Of(StatusCode.Unknown, error.Status.Detail)
            : error;
    }
}
