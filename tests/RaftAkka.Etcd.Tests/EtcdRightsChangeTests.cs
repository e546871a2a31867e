using RaftAkka.Etcd.Auth;
using RaftAkka.Testing;
using static Authpb.Permission.Types.Type;
using static RaftAkka.Etcd.Tests.EtcdCaller;
using static RaftAkka.Etcd.Tests.UserCalls;

namespace RaftAkka.Etcd.Tests;

/// <summary>What a change of roles does to the calls that are running.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class EtcdRightsChangeTests(ClusterWithUsers cluster) : IClassFixture<ClusterWithUsers>
{
    private const string RightLost = "Unavailable: etcdserver: permission denied";

    private EtcdCaller Root => cluster.Root;

    [Theory, InlineData("permission", 0), InlineData("role", 1), InlineData("unused", 0)]
    [InlineData("disable", 0), InlineData("disable", 1)]
    public async Task A_change_that_takes_no_used_right_disturbs_nothing(string change, int server)
    {
        var name = $"{change}{server}";
        var user = await cluster.NewUserAsync(name, MayUse($"{name}/"), MayUse("unused/"));
        if (server == 1) user = cluster.AtLaggingEndpoint(user);
        var held = await Root.Locks.LockAsync(new() { Name = Bytes($"{name}/lock") });
        var lease = await user.GrantAsync();
        var waiting = user.Locks.LockAsync(new() { Name = Bytes($"{name}/lock"), Lease = lease });
        await Within.Eventually("the waiter's key", () => Root.CountAsync($"{name}/"), keys => keys == 2);
        using var renewals = user.Leases.LeaseKeepAlive();
        await renewals.RequestStream.WriteAsync(new() { ID = lease });
        await NextAsync(renewals.ResponseStream);
        using var watch = user.Watch();
        await watch.CreateAsync($"{name}/k");

        await (change switch
        {
            "permission" => Root.PermitAsync(name, MayUse("more/")),
            "role" => Root.Users.UserGrantRoleAsync(new() { User = name, Role = "first" }).ResponseAsync,
            "unused" => Root.RevokeAsync(name, "unused/"),
            _ => DisableAndEnableAsync(user),
        });

        await user.PutAsync($"{name}/k");
        Assert.Single((await watch.NextAsync()).Events);
        await renewals.RequestStream.WriteAsync(new() { ID = lease });
        Assert.Equal(600, (await NextAsync(renewals.ResponseStream)).TTL);
        await Root.Locks.UnlockAsync(new() { Key = held.Key });
        var owner = await waiting.ResponseAsync.WaitAsync(Patience.Limit);
        Assert.Equal($"{name}/lock/{lease:x}", owner.Key.ToStringUtf8());
    }

    [Fact]
    public async Task A_removed_right_ends_its_idle_streams_and_no_others()
    {
        var ann = await cluster.NewUserAsync("ann", MayUse("a/"), MayUse("b/"));
        await Root.Elections.CampaignAsync(new() { Name = Bytes("a/election") });
        using var observer = ann.Elections.Observe(new() { Name = Bytes("a/election") });
        await NextAsync(observer.ResponseStream);
        using OpenWatch lost = ann.Watch(), kept = ann.Watch();
        await lost.CreateAsync("a/");
        await kept.CreateAsync("b/");

        // A watcher that its client has canceled needs no right any more.
        var canceled = await kept.CreateAsync("a/");
        await kept.SendAsync(new() { CancelRequest = new() { WatchId = canceled.WatchId } });
        Assert.True((await kept.NextAsync()).Canceled);

        await Root.RevokeAsync("ann", "a/");

        Assert.Equal(RightLost, await ErrorOf(lost.NextAsync()));
        Assert.Equal(RightLost, await ErrorOf(NextAsync(observer.ResponseStream)));
        await ann.PutAsync("b/1");
        Assert.Single((await kept.NextAsync()).Events);
    }

    [Fact]
    public async Task A_watch_at_an_endpoint_that_lags_gets_no_event_after_its_right_was_removed()
    {
        using var watch = cluster.AtLaggingEndpoint(await cluster.NewUserAsync("cora", MayUse("c/"))).Watch();
        await watch.CreateAsync("c/");

        await Root.RevokeAsync("cora", "c/");
        await Root.PutAsync("c/secret");

        Assert.Equal(RightLost, await ErrorOf(watch.NextAsync()));
    }

    [Fact]
    public async Task A_waiter_that_may_only_read_its_lock_leaves_the_line()
    {
        var dora = await cluster.NewUserAsync("dora", MayUse("d/"));
        await Root.Locks.LockAsync(new() { Name = Bytes("d") });
        var waiting = dora.Locks.LockAsync(new() { Name = Bytes("d") });
        await Within.Eventually("the waiter's key", () => Root.CountAsync("d/"), keys => keys == 2);

        await Root.PermitAsync("dora", May(Read, "d/"));

        Assert.Equal(RightLost, await ErrorOf(waiting));
        Assert.Equal(1, await Root.CountAsync("d/"));
    }

    [Fact]
    public async Task A_watch_without_a_login_ends_when_authentication_begins()
    {
        await Root.Users.AuthDisableAsync(new());
        using var watch = cluster.Connect().Watch();
        await watch.CreateAsync("e/");

        await Root.Users.AuthEnableAsync(new());

        Assert.Equal("Unavailable: etcdserver: invalid auth token", await ErrorOf(watch.NextAsync()));
    }

    [Theory, InlineData("auth/user/add", """{"name":"new","options":{"no_password":true}}""")]
    [InlineData("auth/user/changepw", """{"name":"auth/user/changepw"}""")]
    [InlineData("maintenance/defragment", "{}"), InlineData("maintenance/hash", "{}")]
    public async Task A_new_role_counts_for_an_old_token_at_an_endpoint_that_lags(string method, string body)
    {
        await Root.AddUserAsync(method);
        var user = await cluster.Connect(1).LogInAsync(method);
        Assert.Contains("permission denied", await user.PostAsync($"/v3/{method}", body));

        await Root.Users.UserGrantRoleAsync(new() { User = method, Role = "root" });

        Assert.StartsWith("200 ", await user.PostAsync($"/v3/{method}", body));
    }

    // etcd stores a permission twice if another one has the same key, and an import keeps both.
    [Theory, InlineData(false), InlineData(true)]
    public void A_permission_that_a_role_has_twice_is_removed_whole(bool keepsReading)
    {
        var read = new Proto.Permission { Key = Bytes("a") };
        var write = new Proto.Permission(read) { PermType = Proto.Permission.Types.Type.Readwrite };
        var all = new Proto.Accounts { Roles = { ["app"] = new() { Permissions = { read, write, write } } } };

        if (keepsReading) all.GrantPermission("app", read);
        else all.RevokePermission("app", read.Key, read.RangeEnd);

        Assert.Equal(keepsReading ? [read] : [], all.Role("app").Permissions);
    }

    private async Task DisableAndEnableAsync(EtcdCaller user)
    {
        await Root.Users.AuthDisableAsync(new());
        await user.PutAsync("open");
        await Root.Users.AuthEnableAsync(new());
    }
}
