using System.Text.Json.Nodes;
using RaftAkka.Etcd.Auth;
using RaftAkka.Etcd.Import;
using RaftAkka.Log;
using RaftAkka.Memory;
using RaftAkka.Operations;
using RaftAkka.Testing;
using RaftAkka.Tool.Output;
using RaftAkka.Tool.Verbs;
using static Authpb.Permission.Types.Type;
using static RaftAkka.Etcd.Tests.EtcdCaller;
using static RaftAkka.Etcd.Tests.UserCalls;

namespace RaftAkka.Etcd.Tests;

/// <summary>Servers that start from a snapshot of a real etcd.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class EtcdMoveTests : IAsyncLifetime
{
    private EndpointCluster _cluster = null!;

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _cluster.DisposeAsync();

    [Theory, InlineData("3.4"), InlineData("3.5"), InlineData("3.6")]
    public async Task Keys_leases_and_users_are_those_of_etcd(string version)
    {
        await StartAsync(version, servers: 1);
        var root = await _cluster.Connect().LogInAsync("root");
        var app = await _cluster.Connect().LogInAsync("app");
        var ofEtcd = JsonNode.Parse(EtcdSnapshots.Read($"{version}.json"))!;

        // Its lease of 2 s is not renewed.
        await Within.Eventually("its end", () => root.CountAsync("app/session"), keys => keys == 0);
        ofEtcd["kvs"]!.AsArray().RemoveAll(entry => (string?)entry!["lease"] == "2");

        var ours = await root.PostAsync("/v3/kv/range", """{"key":"AA==","range_end":"AA=="}""");
        Assert.Equal(ofEtcd["kvs"]!.ToJsonString(), JsonNode.Parse(ours[4..])!["kvs"]!.ToJsonString());
        Assert.Equal([-7, 7, 8], (await root.Leases.LeaseLeasesAsync(new())).Leases.Select(one => one.ID));
        var lease = await app.Leases.LeaseTimeToLiveAsync(new() { ID = 7, Keys = true });
        Assert.Equal((3600, Bytes("app/lock/7")), (lease.GrantedTTL, Assert.Single(lease.Keys)));

        Assert.Equal(["app", "certificate", "root", "zoë"], (await root.Users.UserListAsync(new())).Users);
        Assert.Equal(
            [MayUse("app/"), May(Read, "negative", ""), May(Write, "x", "\0")],
            (await app.Users.RoleGetAsync(new() { Role = "app" })).Perm);
        Assert.Equal(Denied, await ErrorOf(app.PutAsync("negative")));
        Assert.Equal(NoUser, await ErrorOf(_cluster.Connect().CountAsync("app/")));
        Assert.Contains("authentication failed", await ErrorOf(app.LogInAsync("certificate", "")));
    }

    [Fact]
    public async Task Servers_that_restored_by_themselves_continue_after_the_revisions_of_etcd()
    {
        await StartAsync("3.6", servers: 2);
        var last = EtcdSnapshots.RevisionOf("3.6");
        var (app, other) = (await _cluster.Connect().LogInAsync("app"), _cluster.Connect(1));
        other.Token = app.Token;
        using var watch = other.Watch();

        await watch.CreateAsync("app/00", new() { StartRevision = last + 1 });
        var revision = await app.PutAsync("app/00", "moved");

        Assert.InRange((await watch.NextAsync()).CompactRevision, last + 2, revision);
        Assert.Equal(4, (await other.Keys.RangeAsync(Prefix("app/00"))).Kvs[0].Version);
    }

    [Fact]
    public async Task A_reader_of_the_snapshot_cannot_sign_a_token()
    {
        await StartAsync("3.4", servers: 1);
        using var folder = ReadOnlyDisk.Unlocked(_cluster.PathOf(""));
        using var file = folder.Open("etcd.db");
        var reader = _cluster.Connect();

        var root = new EtcdSnapshot(file, MemoryPlan.Process).Accounts.User("root");
        reader.Token = LoginTokens.Issue("root", root, DateTimeOffset.UtcNow.ToUnixTimeSeconds());

        Assert.Equal(InvalidToken, await ErrorOf(reader.PutAsync("k")));
    }

    [Fact]
    public async Task A_revision_beyond_the_clock_does_not_go_back()
    {
        await StartAsync("bumped", servers: 1);

        Assert.True(await _cluster.Connect().PutAsync("k") > 100_000_000_000_001);
    }

    private async Task StartAsync(string snapshot, int servers)
    {
        _cluster = new EndpointCluster(servers);
        await File.WriteAllBytesAsync(_cluster.PathOf("etcd.db"), EtcdSnapshots.Read($"{snapshot}.db"));
        foreach (var server in Enumerable.Range(0, servers).Select(at => $"n{at}"))
        {
            var console = new ToolConsole(Stream.Null, Stream.Null, Stream.Null);
            using var backup = EtcdBackup.From(_cluster.PathOf("etcd.db"), console)!;
            Restoration.Run(backup.File, _cluster.PathOf(server), new(_cluster.Name), new(server));
        }

        await _cluster.InitializeAsync();
    }
}
