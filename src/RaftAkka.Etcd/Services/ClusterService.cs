using System.Collections.Concurrent;
using Grpc.Core;
using RaftAkka.Access;
using RaftAkka.Client;
using RaftAkka.Etcd.Calls;
using RaftAkka.Etcd.Proto;
using RaftAkka.KeyValue;
using RaftAkka.KeyValue.Data;
using RaftAkka.KeyValue.Etcd;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using ServingStatus = RaftAkka.Etcd.Proto.HealthCheckResponse.Types.ServingStatus;

namespace RaftAkka.Etcd.Services;

/// <summary>
/// The services <c>etcdserverpb.Cluster</c>, <c>etcdserverpb.Maintenance</c> and gRPC's health.
/// </summary>
/// <param name="backend">The endpoint's client and server.</param>
/// <param name="peerScheme">The scheme for the members' own addresses.</param>
internal sealed class ClusterService(Backend backend, string peerScheme)
{
    // A member list takes this long while a server is down.
    private static readonly TimeSpan MembersTimeout = TimeSpan.FromMilliseconds(300);

    // The same while a server's URL is unknown: it may be far away.
    private static readonly TimeSpan FirstAnswerTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan HealthInterval = TimeSpan.FromSeconds(1);

    // The URL that each server reported last. A client must not forget a server that restarts.
    private readonly ConcurrentDictionary<ServerId, string> _urls = new();

    private LocalMember Local => backend.Member;

    public async Task<MemberListResponse> ListMembersAsync(MemberListRequest request, EndpointCall call)
    {
        call.Require(Roles.Client);
        if (request.Linearizable) await new RaftAdminClient(backend.Client).MembersAsync(null, call.Aborted);

        var knowsAll = Local.View.Members.All(member => _urls.ContainsKey(member.Server));
        var timeout = knowsAll ? MembersTimeout : FirstAnswerTimeout;
        var servers = (await backend.Client.StatusAsync(timeout, call.Aborted)).Servers
            .Select(server => server.Status).Where(status => status is not null).ToList();
        foreach (var status in servers) _urls[status!.Server] = status.EndpointUrl;
        var view = servers.Find(status => status!.Role == ServerRole.Leader)?.View ?? Local.View;
        return new() { Header = call.Header(0), Members = { view.Members.Select(ToMember) } };
    }

    public async Task<StatusResponse> StatusAsync(StatusRequest _, EndpointCall call)
    {
        call.Require(Roles.Client);
        var store = await StoreAsync(call);
        var status = await Local.StatusAsync(call.Aborted);
        var bytes = call.ReadsAllKeys ? store.Bytes + store.HistoryBytes : 0;
        var response = new StatusResponse
        {
            Header = call.Header(store.Revision),
            Version = backend.Options.Version,
            DbSize = bytes,
            DbSizeInUse = bytes,
            Leader = status.View.Leader is { } leader ? Local.IdOf(leader) : 0,
            RaftIndex = (ulong)status.CommitIndex.Value,
            RaftTerm = (ulong)status.View.Term.Value,
            RaftAppliedIndex = (ulong)status.AppliedIndex.Value,
            IsLearner =
                status.View.Members.Any(one => one.Server == status.Server && one.Role != MemberRole.Voter),
            Errors = { status.Problems },
        };
        if (response.Leader == 0) response.Errors.Insert(0, EtcdErrors.NoLeader.Status.Detail);
        return response;
    }

    // A full store recovers by itself, so there never is an alarm to list or to disarm.
    public async Task<AlarmResponse> AlarmAsync(AlarmRequest request, EndpointCall call)
    {
        if (request.Action != AlarmRequest.Types.AlarmAction.Get)
            await call.Caller.RefreshAsync(call.Aborted);
        call.Require(request.Action == AlarmRequest.Types.AlarmAction.Get ? Roles.Client : Roles.Admin);
        if (request.Action == AlarmRequest.Types.AlarmAction.Activate)
            throw EtcdErrors.Of(
                StatusCode.Unimplemented,
                "raftakka: there are no alarms. Limit the store with 'raftakka store set'.");
        return new AlarmResponse { Header = call.Header((await StoreAsync(call)).Revision) };
    }

    // The store is in memory, so there is no file with unused pages.
    public async Task<DefragmentResponse> DefragmentAsync(DefragmentRequest _, EndpointCall call)
    {
        call.Require(Roles.Admin);
        return new DefragmentResponse { Header = call.Header((await StoreAsync(call)).Revision) };
    }

    public async Task<HashKVResponse> HashKeysAsync(HashKVRequest request, EndpointCall call)
    {
        if (!call.ReadsAllKeys) call.Require(Roles.Admin);

        // Of this server's own state, because operators compare the answers of all endpoints.
        await StoreAsync(call);
        var reads = Local.Leaderless.IsCancellationRequested
            ? ReadConsistency.Stale
            : ReadConsistency.Linearizable;
        var (revision, hash, compacted) =
            await new EtcdStore(Local).HashAsync(Math.Max(0, request.Revision), reads, call.Aborted);
        if (!call.ReadsAllKeys) call.Require(Roles.Admin);   // The server may have caught up meanwhile.
        return new HashKVResponse
        {
            Header = call.Header(revision),
            Hash = hash,
            CompactRevision = compacted,
            HashRevision = request.Revision > 0 ? request.Revision : revision,
        };
    }

    public async Task<HashResponse> HashAsync(HashRequest _, EndpointCall call)
    {
        var keys = await HashKeysAsync(new HashKVRequest(), call);
        return new HashResponse { Header = keys.Header, Hash = keys.Hash };
    }

    public async Task<MoveLeaderResponse> MoveLeaderAsync(MoveLeaderRequest request, EndpointCall call)
    {
        call.Require(Roles.Admin);
        if (!Local.IsLeader) throw EtcdErrors.Of(StatusCode.FailedPrecondition, "etcdserver: not leader");

        var target = Local.View.Members.FirstOrDefault(one => Local.IdOf(one.Server) == request.TargetID);
        if (target is not { Role: MemberRole.Voter })
            throw EtcdErrors.Of(StatusCode.FailedPrecondition, "etcdserver: bad leader transferee");
        try
        {
            if (request.TargetID != Local.Id
                && (await new RaftAdminClient(backend.Client).TransferAsync(
                    target.Server, backend.Options.Timeout, call.Aborted)).Leader != target.Server)
                throw EtcdErrors.Of(StatusCode.Unavailable, "etcdserver: leader changed");
        }
        catch (LeadershipNotTransferredException refused)
        {
            throw EtcdErrors.Of(StatusCode.FailedPrecondition, $"raftakka: {refused.Message}");
        }

        return new MoveLeaderResponse { Header = call.Header(Local.Revision) };
    }

    public Task<HealthCheckResponse> CheckHealthAsync(HealthCheckRequest request, EndpointCall _) =>
        request.Service.Length == 0
            ? Task.FromResult(Health(request))
            : throw EtcdErrors.Of(StatusCode.NotFound, "unknown service");

    public async Task WatchHealthAsync(
        CallStream<HealthCheckRequest, HealthCheckResponse> stream, EndpointCall _, CancellationToken stop)
    {
        var request = await stream.ReadAsync(stop) ?? new HealthCheckRequest();
        for (HealthCheckResponse? told = null; ; await Task.Delay(HealthInterval, stop))
            if (Health(request) is var now && !now.Equals(told)) await stream.WriteAsync(told = now);
    }

    private HealthCheckResponse Health(HealthCheckRequest request) => new()
    {
        Status = request.Service.Length > 0 ? ServingStatus.ServiceUnknown
            : Local.Leaderless.IsCancellationRequested ? ServingStatus.NotServing
            : ServingStatus.Serving,
    };

    // Also without a leader, when operators need the status most. With one, the store opens within moments.
    private async Task<KeyValueStatus> StoreAsync(EndpointCall call)
    {
        if (Local.View.Leader is not null)
            await backend.Opened.WaitAsync(MembersTimeout, call.Aborted)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var store =
            await new KeyValueClient(Local).WithReads(ReadConsistency.Stale).StatusAsync(null, call.Aborted);
        return store with { Revision = Math.Max(store.Revision, Local.Revision) };
    }

    private Proto.Member ToMember(MemberAddress member)
    {
        var listed = new Proto.Member
        {
            ID = Local.IdOf(member.Server),
            Name = member.Server.WithoutGeneration().Value,
            PeerURLs = { $"{peerScheme}://{member.Address}" },
            IsLearner = member.Role != MemberRole.Voter,
        };
        if (_urls.GetValueOrDefault(member.Server) is { Length: > 0 } url) listed.ClientURLs.Add(url);
        return listed;
    }
}
