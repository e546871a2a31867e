using System.Text.RegularExpressions;
using Etcdserverpb;
using Grpc.Core;
using RaftAkka.Client;
using RaftAkka.KeyValue;
using RaftAkka.KeyValue.Wire;
using RaftAkka.Settings;
using RaftAkka.Testing;
using static RaftAkka.Etcd.Tests.EtcdCaller;
using AlarmAction = Etcdserverpb.AlarmRequest.Types.AlarmAction;

namespace RaftAkka.Etcd.Tests;

[Needs(Need.RealTime | Need.Sockets)]
public sealed class EtcdClusterTests : IAsyncLifetime
{
    private EndpointCluster _cluster = null!;   // Each test starts its own.

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _cluster.DisposeAsync();

    [Fact]
    public async Task Members_agree_on_their_state_and_pass_on_leadership()
    {
        var callers = await StartThreeAsync();
        Assert.Equal(1, (await callers[0].Keys.RangeAsync(Prefix("a"))).Header.Revision);
        var revision = await callers[0].PutAsync("a");

        var members = await Within.Eventually(
            "all members answer", async () => (await callers[1].Cluster.MemberListAsync(new())).Members,
            listed => listed.All(member => member.ClientURLs.Count > 0));
        var hashes = await Task.WhenAll(
            callers.Select(one => one.Maintenance.HashKVAsync(new() { Revision = revision }).ResponseAsync));
        var leader = await EndpointCluster.LeaderAsync(callers);
        var next = (leader + 1) % 3;

        Assert.Equal($"http://{_cluster.AddressOf(2)}", members[2].ClientURLs.Single());
        Assert.Equal(members.Select(member => member.ID), hashes.Select(hash => hash.Header.MemberId));
        Assert.Single(hashes.DistinctBy(hash => hash.Hash));
        Assert.Empty((await callers[0].Maintenance.AlarmAsync(new())).Alarms);

        await callers[leader].Maintenance.MoveLeaderAsync(new() { TargetID = members[next].ID });

        Assert.Equal(members[next].ID, (await callers[next].Maintenance.StatusAsync(new())).Leader);
    }

    [Fact]
    public async Task Writes_and_watches_outlast_the_leader_and_each_write_is_applied_once()
    {
        var callers = await StartThreeAsync(failsOver: true);
        var leader = await EndpointCluster.LeaderAsync(callers);
        var etcd = callers[(leader + 1) % 3];
        using var watch = etcd.Watch();
        using var strict = etcd.Watch(new Metadata { { "hasleader", "true" } });
        await watch.CreateAsync("count");
        await strict.CreateAsync("nothing");
        var lost = new TaskCompletionSource();
        var writers = Enumerable.Range(0, 16).Select(async _ =>
        {
            var puts = 0;
            for (; puts == 0 || !lost.Task.IsCompleted; puts++) await etcd.PutAsync("count");
            return puts;
        }).ToList();
        var events = await watch.EventsAsync(50);

        await _cluster.StopAsync(leader);
        await etcd.PutAsync("after");
        lost.SetResult();

        var acknowledged = (await Task.WhenAll(writers)).Sum();
        events.AddRange(await watch.EventsAsync(acknowledged - events.Count));
        Assert.Equal(acknowledged, (await etcd.Keys.RangeAsync(Prefix("count"))).Kvs[0].Version);
        Assert.Equal(Enumerable.Range(1, acknowledged), events.Select(one => (int)one.Kv.Version));

        await _cluster.StopAsync((leader + 2) % 3);

        Assert.Equal("Unavailable: etcdserver: no leader", await ErrorOf(strict.NextAsync()));
        await Within.Eventually(
            "the loss of the second leader, since a slow failover also ends that watch",
            () => etcd.Maintenance.StatusAsync(new()).ResponseAsync, status => status.Leader == 0);
        Assert.Equal("""503 {"health":"false","reason":"RAFT NO LEADER"}""", await etcd.GetAsync("/health"));
        Assert.Contains("etcdserver: no leader", (await etcd.Maintenance.StatusAsync(new())).Errors);

        // The endpoint's own server still serves all that the endpoint has reported.
        var read = await etcd.Keys.RangeAsync(new(Prefix("count")) { Serializable = true });
        Assert.Equal(acknowledged, read.Kvs[0].Version);
        Assert.False((await watch.CreateAsync("count", new() { StartRevision = 1 })).Canceled);
        Assert.Equal(events, await watch.EventsAsync(acknowledged));
    }

    [Fact]
    public async Task A_server_that_lacks_a_reported_revision_answers_no_serializable_read()
    {
        _cluster = new(servers: 2) { FailsOver = true, Configure = etcd => etcd.Listen = null };
        await _cluster.InitializeAsync();
        await using var backend = _cluster.NewBackend();
        await backend.Opened;
        await _cluster.Native.PutAsync("key", "old");
        await Within.Eventually(
            "the own server has the put", () => backend.Reads.RevisionAsync(Patience.Limit, default),
            revision => revision == 2);
        await _cluster.StopAsync(1);
        var read = Request.ReadRange(new("key"));
        await backend.Reads.QueryAsync(read, Patience.Limit, default);

        backend.Member.Header(3);

        await Assert.ThrowsAnyAsync<RaftClientException>(
            () => backend.Reads.QueryAsync(read, TimeSpan.FromSeconds(1), default));
    }

    [Fact]
    [Needs(Need.LongRun)]
    public async Task A_leader_that_cannot_dial_a_majority_refuses_calls_that_require_a_leader()
    {
        await (_cluster = new(servers: 2)).InitializeAsync();
        EtcdCaller[] callers = [_cluster.Connect(0), _cluster.Connect(1)];
        await Task.WhenAll(callers.Select(etcd => etcd.PutAsync("before")));
        var leader = await EndpointCluster.LeaderAsync(callers);

        await _cluster.StopAsync(1 - leader);
        await Within.Eventually("a failed dial", () => _cluster.HasFailedToDial(leader, 1 - leader));
        var strict = new Metadata { { "hasleader", "true" } };
        var put = callers[leader].Keys.PutAsync(Put("after"), strict);
        using var watch = callers[leader].Watch(strict);

        Assert.Equal("Unavailable: etcdserver: no leader", await ErrorOf(watch.CreateAsync("before")));
        Assert.Equal("Unavailable: etcdserver: no leader", await ErrorOf(put));
    }

    [Fact]
    public async Task A_warm_up_gets_its_answers_beside_TLS_and_changes_nothing()
    {
        _cluster = new(servers: 1)
        {
            Rules = """{ names = ["CN=reader"], roles = [read] }""",
            Configure = etcd => etcd.WarmsUp = true,
        };
        await _cluster.InitializeAsync();
        var etcd = _cluster.ConnectAs("reader");

        await Within.Eventually(
            "three answers, and the end of the watch", () => etcd.GetAsync("/metrics"),
            text => Regex.Count(text, """handled_total{grpc_code="OK".* 1\n""") == 3
                && Regex.IsMatch(text, """handled_total{grpc_code="Canceled",grpc_method="Watch".* 1\n"""));

        Assert.Equal(1, (await etcd.Keys.RangeAsync(Prefix("a"))).Header.Revision);
    }

    [Fact]
    [Needs(Need.LongRun)]
    public async Task A_member_that_is_down_keeps_its_URL_after_a_restart_of_the_others()
    {
        var callers = await StartThreeAsync();
        await Within.Eventually("three records", () => _cluster.RecordsOf(0).Records.Count == 3);
        await Within.Eventually(
            "traffic", () => callers[0].GetAsync("/metrics"),
            text => Regex.Count(text, @"etcd_network_peer_(sent|received)_bytes_total\S+ [1-9]") == 4);

        await Task.WhenAll(Enumerable.Range(0, 3).Select(_cluster.StopAsync));
        await Task.WhenAll(Enumerable.Range(0, 2).Select(_cluster.StartAsync));
        var etcd = _cluster.Connect();
        await Within.Eventually("health", () => etcd.GetAsync("/health"), text => text[0] == '2');

        var members = (await etcd.Cluster.MemberListAsync(new())).Members;
        Assert.Equal([$"http://{_cluster.AddressOf(2)}"], members[2].ClientURLs);
    }

    [Fact]
    public async Task An_alarm_that_an_operator_raises_stops_puts_at_all_members_until_it_is_disarmed()
    {
        var callers = await StartThreeAsync();
        var alarm =
            new AlarmRequest { Action = AlarmAction.Activate, Alarm = AlarmType.Nospace, MemberID = 123 };
        await callers[0].PutAsync("old");

        Assert.Equal(123u, (await callers[0].Maintenance.AlarmAsync(alarm)).Alarms.Single().MemberID);

        Assert.EndsWith("database space exceeded", await ErrorOf(callers[1].PutAsync("new")));
        Assert.Equal(1, (await callers[1].Keys.DeleteRangeAsync(new() { Key = Bytes("old") })).Deleted);
        Assert.Equal(123u, (await callers[2].Maintenance.AlarmAsync(new())).Alarms.Single().MemberID);
        Assert.StartsWith("503 ", await callers[2].GetAsync("/health"));
        Assert.StartsWith("200 ", await callers[2].GetAsync("/health?exclude=NOSPACE"));

        alarm.Action = AlarmAction.Deactivate;
        Assert.Single((await callers[0].Maintenance.AlarmAsync(alarm)).Alarms);

        await callers[1].PutAsync("new");
        Assert.Empty((await callers[2].Maintenance.AlarmAsync(alarm)).Alarms);
    }

    [Fact]
    public async Task Answers_and_slow_watchers_stay_within_the_memory()
    {
        _cluster = new EndpointCluster(servers: 1) { Configure = etcd => etcd.MemoryMax = 32 << 20 };
        await _cluster.InitializeAsync();
        var (etcd, value) = (_cluster.Connect(), new string('v', 500_000));
        using var slow = _cluster.Connect().Watch();
        using var fast = etcd.Watch();
        for (var watcher = 0; watcher < 10; watcher++) await slow.CreateAsync("large/");
        await fast.CreateAsync("large/");

        for (var key = 0; key < 20; key++)
        {
            await etcd.PutAsync($"large/{key}", value);
            Assert.Single(await fast.EventsAsync(1));
        }

        Assert.Equal(200, (await slow.EventsAsync(200)).Count);
        Assert.Equal(20, (await etcd.Keys.RangeAsync(Prefix("large/"))).Kvs.Count);
        var sorted = new RangeRequest(Prefix("large/")) { SortTarget = RangeRequest.Types.SortTarget.Mod };
        Assert.StartsWith("ResourceExhausted: raftakka: ", await ErrorOf(etcd.Keys.RangeAsync(sorted)));
        Assert.Equal(5, (await etcd.Keys.RangeAsync(new(Prefix("large/")) { Limit = 5 })).Kvs.Count);
    }

    [Fact]
    public async Task A_server_without_a_majority_serves_serializable_reads_and_refuses_hasleader()
    {
        _cluster = new EndpointCluster(servers: 2) { FailsOver = true };
        await _cluster.InitializeAsync();
        var etcd = _cluster.Connect();
        await etcd.PutAsync("a");
        await etcd.Keys.RangeAsync(Prefix("a"));
        await _cluster.StopAsync(1);
        await Within.Eventually(
            "it has no leader", () => etcd.Maintenance.StatusAsync(new()).ResponseAsync,
            status => status.Errors.Contains("etcdserver: no leader"));

        var put = etcd.Keys.PutAsync(Put("a"), new Metadata { { "hasleader", "true" } });
        var read = await etcd.Keys.RangeAsync(new(Prefix("a")) { Serializable = true });

        Assert.Single(read.Kvs);
        Assert.Equal("Unavailable: etcdserver: no leader", await ErrorOf(put));
    }

    [Fact]
    public async Task A_server_that_awaits_its_restore_answers_probes_but_no_read_and_no_watch()
    {
        _cluster = new(servers: 3) { Absent = 2, FailsOver = true, Restores = "2026-03-01T12:00:00Z" };
        await _cluster.InitializeAsync();
        var etcd = _cluster.Connect();
        var put = etcd.Keys.PutAsync(Put("a"), new Metadata { { "hasleader", "true" } });
        Assert.Equal("Unavailable: etcdserver: no leader", await ErrorOf(put));
        using var watch = etcd.Watch();

        var created = watch.CreateAsync("a");
        var read = etcd.Keys.RangeAsync(
            new(Prefix("a")) { Serializable = true }, deadline: DateTime.UtcNow.AddSeconds(1));

        Assert.StartsWith("200 ", await etcd.GetAsync("/livez"));
        Assert.Contains("etcdserver: no leader", (await etcd.Maintenance.StatusAsync(new())).Errors);
        await Assert.ThrowsAsync<RpcException>(() => read.ResponseAsync);
        Assert.False(created.IsCompleted);
    }

    [Fact]
    public async Task Only_a_watcher_that_asks_is_told_of_its_progress()
    {
        _cluster = new(servers: 1) { Configure = etcd => etcd.ProgressInterval = TimeSpan.FromSeconds(0.1) };
        await _cluster.InitializeAsync();
        var etcd = _cluster.Connect();
        using var watch = etcd.Watch();
        await watch.CreateAsync("idle");
        await watch.CreateAsync("idle", new() { ProgressNotify = true });

        var revision = await etcd.PutAsync("other");

        for (var told = 0L; told != revision;)
        {
            var response = await watch.NextAsync();
            Assert.Equal((1, 0), (response.WatchId, response.Events.Count));
            told = response.Header.Revision;
        }
    }

    [Fact]
    public async Task Invalid_options_fail_the_start()
    {
        _cluster = new(servers: 1) { Configure = etcd => (etcd.Listen, etcd.Version) = ("2379", "4") };

        var refused = await Assert.ThrowsAsync<RaftConfigurationException>(_cluster.InitializeAsync);

        Assert.Contains("raft.etcd.listen is '2379', which has no port", refused.Message);
        Assert.Contains("raft.etcd.version is '4'", refused.Message);
    }

    [Fact]
    public async Task A_cluster_with_TLS_has_a_plain_endpoint_if_told_so()
    {
        _cluster = new EndpointCluster(servers: 1) { Rules = "", Configure = etcd => etcd.Insecure = true };
        await _cluster.InitializeAsync();

        Assert.Equal(2, await _cluster.Connect().PutAsync("plain"));
    }

    private async Task<EtcdCaller[]> StartThreeAsync(bool failsOver = false)
    {
        _cluster = new EndpointCluster(servers: 3) { FailsOver = failsOver };
        await _cluster.InitializeAsync();
        return [.. Enumerable.Range(0, 3).Select(_cluster.Connect)];
    }
}
