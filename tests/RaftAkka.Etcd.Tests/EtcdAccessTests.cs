using Etcdserverpb;
using RaftAkka.Client;
using RaftAkka.KeyValue;
using static RaftAkka.Etcd.Tests.EtcdCaller;

namespace RaftAkka.Etcd.Tests;

/// <summary>Two servers, so that one of them forwards its calls. They only have the role peer.</summary>
public sealed class ClusterWithTls : EndpointCluster
{
    public ClusterWithTls()
        : base(servers: 2) => Rules = """
        { names = ["CN=operator"], roles = [admin, read, write] }
        { names = ["CN=orders"], roles = [read, write], keys = ["orders/"] }
        { names = ["CN=reader"], roles = [read] }
        """;
}

[Needs(Need.RealTime | Need.Sockets)]
public sealed class EtcdAccessTests(ClusterWithTls cluster) : IClassFixture<ClusterWithTls>
{
    private const string Denied = "PermissionDenied: etcdserver: permission denied";

    [Theory, InlineData(0), InlineData(1)]
    public async Task A_prefix_limits_every_call_for_keys(int server)
    {
        var orders = cluster.ConnectAs("orders", server);
        var keys = orders.Keys;
        var compare = new TxnRequest { Compare = { new Compare { Key = Bytes("secret") } } };

        await keys.TxnAsync(Nested(new() { RequestPut = Put("orders/1") }, depth: 3));

        Assert.Equal(Denied, await ErrorOf(orders.PutAsync("secret")));
        Assert.Equal(
            Denied, await ErrorOf(keys.RangeAsync(new() { Key = Bytes("orders/"), RangeEnd = Bytes("\0") })));
        Assert.Equal(Denied, await ErrorOf(keys.DeleteRangeAsync(new() { Key = Bytes("secret") })));
        Assert.Equal(Denied, await ErrorOf(keys.TxnAsync(Nested(new() { RequestPut = Put("secret") }, 3))));
        Assert.Equal(
            Denied, await ErrorOf(keys.TxnAsync(Nested(new() { RequestRange = Prefix("secret") }, 3))));
        Assert.Equal(Denied, await ErrorOf(keys.TxnAsync(Nested(new() { RequestTxn = compare }, 3))));
        Assert.Equal(Denied, await ErrorOf(orders.Locks.LockAsync(new() { Name = Bytes("secret") })));
        Assert.Equal(Denied, await ErrorOf(orders.Elections.LeaderAsync(new() { Name = Bytes("secret") })));
        Assert.StartsWith("403 ", await orders.PostAsync("/v3/kv/put", """{"key":"c2VjcmV0"}"""));
        Assert.StartsWith("200 ", await orders.PostAsync("/v3/kv/put", """{"key":"b3JkZXJzLzE="}"""));
    }

    [Fact]
    public async Task A_prefix_limits_watches()
    {
        var orders = cluster.ConnectAs("orders");
        using var watch = orders.Watch();

        var refused = await watch.CreateAsync("orders/", new() { RangeEnd = Bytes("\0") });
        await watch.CreateAsync("orders/watched");
        await orders.PutAsync("orders/watched");

        Assert.True(refused.Canceled);
        Assert.EndsWith("etcdserver: permission denied", refused.CancelReason);
        Assert.Single(await watch.EventsAsync(1));
    }

    [Fact]
    public async Task A_caller_with_a_prefix_cannot_see_or_end_the_leases_of_others()
    {
        var (admin, orders) = (cluster.ConnectAs("operator"), cluster.ConnectAs("orders"));
        var (foreign, own) = (await admin.GrantAsync(), await orders.GrantAsync());
        await admin.PutAsync("kept", lease: foreign);
        await orders.PutAsync("orders/leased", lease: own);

        Assert.StartsWith("NotFound", await ErrorOf(orders.Leases.LeaseRevokeAsync(new() { ID = foreign })));
        Assert.Empty((await orders.Leases.LeaseTimeToLiveAsync(new() { ID = foreign, Keys = true })).Keys);
        Assert.DoesNotContain(
            foreign, (await orders.Leases.LeaseLeasesAsync(new())).Leases.Select(one => one.ID));
        await orders.Leases.LeaseRevokeAsync(new() { ID = own });

        Assert.Equal((1, 0), (await admin.CountAsync("kept"), await admin.CountAsync("orders/leased")));
    }

    [Fact]
    public async Task Roles_limit_writes_and_administration()
    {
        var (reader, orders) = (cluster.ConnectAs("reader"), cluster.ConnectAs("orders"));

        Assert.Equal(0, await reader.CountAsync("nothing"));
        Assert.Equal(Denied, await ErrorOf(reader.PutAsync("orders/1")));
        Assert.Equal(Denied, await ErrorOf(reader.GrantAsync()));
        Assert.Equal(Denied, await ErrorOf(orders.Keys.CompactAsync(new() { Revision = 1 })));
        Assert.Equal(Denied, await ErrorOf(orders.Maintenance.MoveLeaderAsync(new())));
        Assert.Equal(Denied, await ErrorOf(orders.Maintenance.HashKVAsync(new())));
        Assert.Equal(1, (await orders.Maintenance.StatusAsync(new())).DbSize);
        Assert.DoesNotContain("etcd_mvcc_db_total_size", await orders.GetAsync("/metrics"));
        using var snapshot = orders.Maintenance.Snapshot(new());
        Assert.StartsWith("PermissionDenied", await ErrorOf(NextAsync(snapshot.ResponseStream)));
        Assert.Equal(2, (await orders.Cluster.MemberListAsync(new())).Members.Count);
    }

    [Theory, InlineData("stranger"), InlineData("server")]
    public async Task A_certificate_without_a_role_of_clients_may_do_nothing(string name)
    {
        var caller = cluster.ConnectAs(name);

        Assert.Equal(Denied, await ErrorOf(caller.CountAsync("orders/")));
        Assert.Equal(Denied, await ErrorOf(caller.Maintenance.StatusAsync(new())));
    }

    [Fact]
    public Task Forwarding_gives_no_rights_to_other_clients_with_a_servers_certificate() =>
        Assert.ThrowsAsync<NotPermittedException>(() => cluster.Native.PutAsync("secret", "value"));

    [Fact]
    public async Task The_endpoint_needs_TLS_and_a_certificate()
    {
        await Assert.ThrowsAsync<HttpRequestException>(() => cluster.Connect().GetAsync("/version"));
        await Assert.ThrowsAsync<HttpRequestException>(() => cluster.ConnectAs(null).GetAsync("/version"));
    }
}
