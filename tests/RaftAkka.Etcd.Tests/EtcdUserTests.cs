using Etcdserverpb;
using RaftAkka.Testing;
using static Authpb.Permission.Types.Type;
using static RaftAkka.Etcd.Tests.EtcdCaller;
using static RaftAkka.Etcd.Tests.UserCalls;

namespace RaftAkka.Etcd.Tests;

/// <summary>Two servers without TLS, with authentication. The second endpoint always lags.</summary>
public sealed class ClusterWithUsers() : EndpointCluster(servers: 2), IAsyncLifetime
{
    internal EtcdCaller Root { get; private set; } = null!;

    async Task IAsyncLifetime.InitializeAsync()
    {
        await InitializeAsync();
        await Connect(1).Users.RoleAddAsync(new() { Name = "first" });
        HideRecords(server: 1);
        Root = await Connect().EnableAuthAsync();
    }

    internal async Task<EtcdCaller> NewUserAsync(string name, params Authpb.Permission[] permissions)
    {
        await Root.AddUserAsync(name, permissions);
        return await Connect().LogInAsync(name);
    }

    internal EtcdCaller AtLaggingEndpoint(EtcdCaller user)
    {
        var caller = Connect(1);
        caller.Token = user.Token;
        return caller;
    }
}

[Needs(Need.RealTime | Need.Sockets)]
public sealed class EtcdUserTests(ClusterWithUsers cluster) : IClassFixture<ClusterWithUsers>
{
    private EtcdCaller Root => cluster.Root;

    [Fact]
    public async Task A_guest_gets_nothing_but_health_checks()
    {
        var guest = cluster.Connect();
        using var watch = guest.Watch();

        Assert.Equal(NoUser, await ErrorOf(guest.PutAsync("k")));
        Assert.Equal(NoUser, await ErrorOf(guest.Keys.RangeAsync(new(Prefix("k")) { Serializable = true })));
        Assert.Equal(NoUser, await ErrorOf(guest.GrantAsync()));
        Assert.Equal(NoUser, await ErrorOf(guest.Users.UserListAsync(new())));
        Assert.Equal(NoUser, await ErrorOf(guest.Maintenance.HashKVAsync(new())));
        Assert.Equal(NoUser, await ErrorOf(watch.NextAsync()));
        Assert.StartsWith("200 ", await guest.GetAsync("/health"));
    }

    [Theory, InlineData("cluster/member/list"), InlineData("maintenance/status")]
    [InlineData("maintenance/alarm"), InlineData("lease/timetolive")]
    public async Task Facts_about_the_cluster_need_a_login_and_no_right(string method)
    {
        var (guest, path) = (cluster.Connect(), $"/v3/{method}");
        var user = cluster.AtLaggingEndpoint(await cluster.NewUserAsync(method));

        Assert.StartsWith("200 ", await user.PostAsync(path, "{}"));
        Assert.Contains("user name is empty", await guest.PostAsync(path, "{}"));
        guest.Token = "false";
        Assert.Contains("invalid auth token", await guest.PostAsync(path, "{}"));
    }

    // As in etcd 3.7.
    [Theory, InlineData(null), InlineData("false")]
    public async Task A_client_may_ask_whether_it_has_to_log_in(string? token)
    {
        var guest = cluster.Connect();
        guest.Token = token;

        Assert.Contains("\"enabled\":true", await guest.PostAsync("/v3/auth/status", "{}"));
    }

    // Otherwise it would wait during each election. Only a reader of all keys learns the store's quota.
    [Fact]
    public async Task The_status_for_a_known_user_does_not_ask_the_leader_for_rights()
    {
        var sam = cluster.AtLaggingEndpoint(await cluster.NewUserAsync("sam", MayUse("s/")));
        await sam.PutAsync("s/1");
        await Root.PermitAsync("sam", May(Read, "\0", "\0"));

        Assert.Equal(0, (await sam.Maintenance.StatusAsync(new())).DbSizeQuota);
        await sam.Maintenance.HashKVAsync(new());
        Assert.NotEqual(0, (await sam.Maintenance.StatusAsync(new())).DbSizeQuota);
    }

    [Fact]
    public async Task The_right_to_one_key_permits_no_watch_of_all_later_keys()
    {
        using var watch = (await cluster.NewUserAsync("ona", May(Read, "o", ""))).Watch();

        await watch.SendAsync(new() { CreateRequest = new() { Key = Bytes("o"), RangeEnd = Bytes("\0") } });

        Assert.EndsWith("permission denied", (await watch.NextAsync()).CancelReason);
    }

    [Fact]
    public async Task The_list_of_leases_needs_the_right_to_read_all_their_keys()
    {
        var lea = await cluster.NewUserAsync("lea", May(Read, "\0", "~"));
        var lease = await Root.GrantAsync();
        await Root.PutAsync("readable", lease: lease);
        Assert.Contains(lease, (await lea.Leases.LeaseLeasesAsync(new())).Leases.Select(one => one.ID));

        await Root.PutAsync("~private", lease: lease);

        Assert.Equal(Denied, await ErrorOf(lea.Leases.LeaseLeasesAsync(new())));
        await Root.Leases.LeaseRevokeAsync(new() { ID = lease });
    }

    [Fact]
    public async Task Ranges_limit_every_call_for_keys()
    {
        var ann = await cluster.NewUserAsync(
            "ann", MayUse("a/"), May(Read, "r", "s"), May(Read, "s", "t"), May(Write, "w", ""));
        var compare = new TxnRequest { Compare = { new Compare { Key = Bytes("w") } } };
        using var watch = ann.Watch();

        await ann.Keys.TxnAsync(Nested(new() { RequestPut = Put("a/1") }, depth: 3));
        await ann.Keys.RangeAsync(new() { Key = Bytes("r"), RangeEnd = Bytes("t"), Serializable = true });
        await ann.PutAsync("w");
        await ann.Locks.LockAsync(new() { Name = Bytes("a/lock") });

        Assert.Equal(Denied, await ErrorOf(ann.PutAsync("r")));
        Assert.Equal(Denied, await ErrorOf(ann.PutAsync("w2")));
        Assert.Equal(Denied, await ErrorOf(ann.Keys.RangeAsync(new() { Key = Bytes("w") })));
        Assert.Equal(
            Denied, await ErrorOf(ann.Keys.RangeAsync(new() { Key = Bytes("r"), RangeEnd = Bytes("\0") })));
        Assert.Equal(Denied, await ErrorOf(ann.Keys.PutAsync(new(Put("w")) { PrevKv = true })));
        Assert.Equal(
            Denied, await ErrorOf(ann.Keys.DeleteRangeAsync(new() { Key = Bytes("w"), PrevKv = true })));
        Assert.Equal(Denied, await ErrorOf(ann.Keys.TxnAsync(Nested(new() { RequestTxn = compare }, 3))));
        Assert.Equal(Denied, await ErrorOf(ann.Keys.TxnAsync(Nested(new() { RequestPut = Put("r") }, 3))));
        Assert.Equal(Denied, await ErrorOf(ann.Locks.LockAsync(new() { Name = Bytes("r") })));
        Assert.Equal(Denied, await ErrorOf(ann.Elections.LeaderAsync(new() { Name = Bytes("w") })));
        Assert.Equal(Denied, await ErrorOf(ann.Keys.CompactAsync(new() { Revision = 1 })));
        Assert.Equal(Denied, await ErrorOf(ann.Maintenance.DefragmentAsync(new())));
        Assert.EndsWith("etcdserver: permission denied", (await watch.CreateAsync("w")).CancelReason);
        Assert.False((await watch.CreateAsync("r")).Canceled);
    }

    [Fact]
    public async Task A_lease_needs_the_right_to_all_its_keys()
    {
        var bea = await cluster.NewUserAsync("bea", MayUse("b/"));
        var (own, shared) = (await bea.GrantAsync(), await bea.GrantAsync());
        await bea.PutAsync("b/1", lease: own);
        await Root.PutAsync("foreign", lease: shared);
        using var renewals = bea.Leases.LeaseKeepAlive();
        await renewals.RequestStream.WriteAsync(new() { ID = shared });

        Assert.Equal(Denied, await ErrorOf(NextAsync(renewals.ResponseStream)));
        Assert.Equal(Denied, await ErrorOf(bea.PutAsync("b/2", lease: shared)));
        Assert.Equal(Denied, await ErrorOf(bea.Leases.LeaseRevokeAsync(new() { ID = shared })));
        Assert.Equal(
            Denied, await ErrorOf(bea.Leases.LeaseTimeToLiveAsync(new() { ID = shared, Keys = true })));
        Assert.Equal(
            NoUser,
            await ErrorOf(cluster.Connect().Leases.LeaseTimeToLiveAsync(new() { ID = own, Keys = true })));
        Assert.Single((await bea.Leases.LeaseTimeToLiveAsync(new() { ID = own, Keys = true })).Keys);
        await bea.Leases.LeaseRevokeAsync(new() { ID = own });
    }

    [Fact]
    public async Task A_user_sees_only_the_own_account_and_changes_none()
    {
        var cora = await cluster.NewUserAsync("cora", MayUse("c/"));

        Assert.Equal(["cora"], (await cora.Users.UserGetAsync(new() { Name = "cora" })).Roles);
        Assert.Equal([MayUse("c/")], (await cora.Users.RoleGetAsync(new() { Role = "cora" })).Perm);
        Assert.Equal(Denied, await ErrorOf(cora.Users.UserGetAsync(new() { Name = "root" })));
        Assert.Equal(Denied, await ErrorOf(cora.Users.RoleGetAsync(new() { Role = "root" })));
        Assert.Equal(
            Denied, await ErrorOf(cora.Users.UserGrantRoleAsync(new() { User = "cora", Role = "root" })));
        Assert.Equal(Denied, await ErrorOf(cora.ResetPasswordAsync("root")));
        Assert.Equal(Denied, await ErrorOf(cora.Users.AuthDisableAsync(new())));
        Assert.Equal(
            "InvalidArgument: etcdserver: invalid auth management",
            await ErrorOf(Root.Users.UserDeleteAsync(new() { Name = "root" })));
    }

    [Theory, InlineData("password"), InlineData("permission"), InlineData("role"), InlineData("user")]
    public async Task A_loss_counts_also_at_an_endpoint_that_lags(string name)
    {
        var user = cluster.AtLaggingEndpoint(await cluster.NewUserAsync(name, MayUse("d/")));
        await user.PutAsync($"d/{name}");

        await (name switch
        {
            "password" => Root.ResetPasswordAsync(name),
            "permission" => Root.RevokeAsync(name, "d/"),
            "role" => Root.Users.RoleDeleteAsync(new() { Role = name }).ResponseAsync,
            _ => Root.Users.UserDeleteAsync(new() { Name = name }).ResponseAsync,
        });

        Assert.Equal(
            name is "password" or "user" ? InvalidToken : Denied,
            await ErrorOf(name == "role" ? user.CountAsync("d/") : user.PutAsync("d/late")));
        Assert.Equal(0, await Root.CountAsync("d/late"));
    }

    [Fact]
    public async Task A_new_token_counts_at_an_endpoint_that_lags()
    {
        var jo = await cluster.NewUserAsync("jo", MayUse("j/"));
        var lease = await jo.GrantAsync();
        await jo.PutAsync("j/1", lease: lease);

        var found = await cluster.AtLaggingEndpoint(jo).Leases
            .LeaseTimeToLiveAsync(new() { ID = lease, Keys = true });

        Assert.Single(found.Keys);
    }

    [Fact]
    public async Task An_endpoint_that_lags_does_not_refuse_a_watch_that_a_new_permission_allows()
    {
        var kim = cluster.AtLaggingEndpoint(await cluster.NewUserAsync("kim", MayUse("k/")));
        await kim.PutAsync("k/1");
        using var watch = kim.Watch();
        Assert.EndsWith("permission denied", (await watch.CreateAsync("l/")).CancelReason);

        await Root.Users.RoleGrantPermissionAsync(new() { Name = "kim", Perm = MayUse("l/") });

        Assert.False((await watch.CreateAsync("l/")).Canceled);
    }

    [Fact]
    public async Task Simultaneous_changes_take_one_entry_of_the_log_each()
    {
        const int Count = 40;
        var before = (await Root.Maintenance.StatusAsync(new())).RaftIndex;

        await Task.WhenAll(Enumerable.Range(0, Count)
            .Select(number => Root.Users.RoleAddAsync(new() { Name = $"r{number}" }).ResponseAsync));

        var roles = (await Root.Users.RoleListAsync(new())).Roles;
        Assert.All(Enumerable.Range(0, Count), number => Assert.Contains($"r{number}", roles));
        Assert.True((await Root.Maintenance.StatusAsync(new())).RaftIndex - before < 2 * Count);
    }

    [Fact]
    public async Task A_watch_ends_with_its_token_before_it_gets_a_later_event()
    {
        var eve = await cluster.NewUserAsync("eve", MayUse("e/"));
        using var watch = eve.Watch();
        using var lagging = cluster.AtLaggingEndpoint(eve).Watch();
        await watch.CreateAsync("e/");
        await lagging.CreateAsync("e/");

        await Root.ResetPasswordAsync("eve");
        await Root.PutAsync("e/secret");

        Assert.Equal("Unavailable: etcdserver: invalid auth token", await ErrorOf(lagging.NextAsync()));
        Assert.Equal("Unavailable: etcdserver: invalid auth token", await ErrorOf(watch.NextAsync()));
    }

    [Fact]
    public async Task A_wait_for_a_lock_ends_with_its_token_and_leaves_the_line()
    {
        var hana = await cluster.NewUserAsync("hana", MayUse("h/"));
        await Root.Locks.LockAsync(new() { Name = Bytes("h") });
        var waiting = hana.Locks.LockAsync(new() { Name = Bytes("h") });
        await Within.Eventually("the waiter's key", () => Root.CountAsync("h/"), keys => keys == 2);

        await Root.ResetPasswordAsync("hana");

        Assert.Equal("Unavailable: etcdserver: invalid auth token", await ErrorOf(waiting));
        Assert.Equal(1, await Root.CountAsync("h/"));
    }

    [Fact]
    public async Task Snapshots_and_alarms_need_root_also_at_an_endpoint_that_lags()
    {
        await Root.AddUserAsync("ida");
        await Root.Users.UserGrantRoleAsync(new() { User = "ida", Role = "root" });
        var ida = await cluster.Connect(1).LogInAsync("ida");
        var raise = new AlarmRequest
        {
            Action = AlarmRequest.Types.AlarmAction.Activate,
            Alarm = AlarmType.Nospace,
        };

        await Root.Users.UserRevokeRoleAsync(new() { Name = "ida", Role = "root" });

        using var late = ida.Maintenance.Snapshot(new());
        Assert.Equal(Denied, await ErrorOf(NextAsync(late.ResponseStream)));
        Assert.Equal(NoUser, await ErrorOf(cluster.Connect().Maintenance.AlarmAsync(raise)));
        Assert.Equal(Denied, await ErrorOf(ida.Maintenance.AlarmAsync(raise)));
        Assert.Empty((await Root.Maintenance.AlarmAsync(new())).Alarms);
    }

    [Fact]
    public async Task The_gateway_takes_passwords_and_tokens()
    {
        var fay = cluster.Connect();
        await Root.PostAsync("/v3/auth/user/add", """{"name":"fay","password":"plain"}""");
        await Root.PostAsync("/v3/auth/user/add", """{"name":"gus","options":{"no_password":true}}""");

        var login = await fay.PostAsync("/v3/auth/authenticate", """{"name":"fay","password":"plain"}""");

        fay.Token =
            System.Text.Json.JsonElement.Parse(login[4..]).GetProperty("token").GetString();
        Assert.StartsWith("200 ", await fay.PostAsync("/v3/auth/user/get", """{"name":"fay"}"""));
        fay.Token = fay.Token!.Replace("ZmF5", "cm9vdA", StringComparison.Ordinal);   // "fay" becomes "root".
        Assert.StartsWith("401 ", await fay.PostAsync("/v3/auth/user/list", "{}"));
        Assert.Contains(
            "authentication failed", await fay.PostAsync("/v3/auth/authenticate", """{"name":"gus"}"""));
    }
}
