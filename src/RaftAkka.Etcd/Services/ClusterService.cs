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
using AlarmAction = RaftAkka.Etcd.Proto.AlarmRequest.Types.AlarmAction;
using AlarmType = RaftAkka.Etcd.Proto.AlarmRequest.Types.AlarmType;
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

    private LocalMember Local => backend.Member;

    public async Task<MemberListResponse> ListMembersAsync(MemberListRequest request, EndpointCall call)
    {
        call.Require(Roles.Client);
        if (request.Linearizable) await new RaftAdminClient(backend.Client).MembersAsync(null, call.Aborted);

        var knowsAll = Local.View.Members.All(member => backend.Urls.Of(member.Server) is not null);
        var servers =
            await backend.Urls.AskAsync(knowsAll ? MembersTimeout : FirstAnswerTimeout, call.Aborted);
        var view = servers.Find(status => status.Role == ServerRole.Leader)?.View ?? Local.View;
        return new() { Header = call.Header(0), Members = { view.Members.Select(ToMember) } };
    }

    public async Task<StatusResponse> StatusAsync(StatusRequest _, EndpointCall call)
    {
        call.Require(Roles.Client);
        var store = await StoreAsync(call);
        var status = await Local.StatusAsync(call.Aborted);
        var (bytes, limit) = call.ReadsAllKeys ? backend.MemberMetrics.Size() : (1, null);
        var alarms = backend.Alarms.Members.Select(id => $"memberID:{id} alarm:NOSPACE ");
        var response = new StatusResponse
        {
            Header = call.Header(store.Revision),
            Version = backend.Options.Version,
            DbSize = bytes,
            DbSizeInUse = bytes,
            DbSizeQuota = limit ?? 0,
            StorageVersion = backend.Options.MinorVersion,
            Leader = status.View.Leader is { } leader ? Local.IdOf(leader) : 0,
            RaftIndex = (ulong)status.CommitIndex.Value,
            RaftTerm = (ulong)status.View.Term.Value,
            RaftAppliedIndex = (ulong)status.AppliedIndex.Value,
            IsLearner =
                status.View.Roster.Any(one => one.Server == status.Server && one.Role != MemberRole.Voter),
            Errors = { alarms, status.Problems },
        };
        if (response.Leader == 0) response.Errors.Insert(0, EtcdErrors.NoLeader.Status.Detail);
        return response;
    }

    public async Task<AlarmResponse> AlarmAsync(AlarmRequest request, EndpointCall call)
    {
        if (request.Action != AlarmAction.Get) await call.Caller.RefreshAsync(call.Aborted);
        call.Require(request.Action == AlarmAction.Get ? Roles.Client : Roles.Admin);
        if (request is { Action: AlarmAction.Activate, Alarm: AlarmType.Corrupt })
            throw EtcdErrors.Of(
                StatusCode.Unimplemented, "raftakka: there is no alarm CORRUPT. Use 'raftakka verify'.");

        // This server's state tells whether the store is full, so it has to be up to date.
        if (Local.View.Leader is not null) await new KeyValueClient(Local).StatusAsync(null, call.Aborted);
        var (alarms, id) = (backend.Alarms, request.MemberID);
        if (request is { Action: AlarmAction.Activate, Alarm: AlarmType.Nospace })
            await alarms.RaiseAsync(id, call.Aborted);
        IEnumerable<ulong> ids = (request.Action, request.Alarm) switch
        {
            (AlarmAction.Get, AlarmType.None or AlarmType.Nospace) => alarms.Members,
            (AlarmAction.Activate, AlarmType.Nospace) => [id],
            (AlarmAction.Deactivate, AlarmType.Nospace) =>
                await alarms.DisarmAsync(id, call.Aborted) ? [id] : [],
            _ => [],
        };
        return new AlarmResponse
        {
            Header = call.Header((await StoreAsync(call)).Revision),
            Alarms = { ids.Select(one => new AlarmMember { MemberID = one, Alarm = AlarmType.Nospace }) },
        };
    }

    // The store is in memory, so there is no file with unused pages.
    public async Task<DefragmentResponse> DefragmentAsync(DefragmentRequest _, EndpointCall call)
    {
        await call.Caller.CatchUpForAsync(Roles.Admin, call.Aborted);
        call.Require(Roles.Admin);
        return new DefragmentResponse { Header = call.Header((await StoreAsync(call)).Revision) };
    }

    public async Task<HashKVResponse> HashKeysAsync(HashKVRequest request, EndpointCall call)
    {
        if (!call.ReadsAllKeys) await call.Caller.CatchUpForAsync(Roles.Admin, call.Aborted);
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

        var target = Local.View.Roster.FirstOrDefault(one => Local.IdOf(one.Server) == request.TargetID);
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
        if (backend.Urls.Of(member.Server) is { } url) listed.ClientURLs.Add(url);
        return listed;
    }
}
