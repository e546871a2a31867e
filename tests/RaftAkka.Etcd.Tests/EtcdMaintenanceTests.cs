using System.Globalization;
using System.Security.Cryptography;
using Etcdserverpb;
using Grpc.Core;
using RaftAkka.KeyValue.Data;
using RaftAkka.Log;
using RaftAkka.Operations;
using static RaftAkka.Etcd.Tests.EtcdCaller;
using AlarmAction = Etcdserverpb.AlarmRequest.Types.AlarmAction;

namespace RaftAkka.Etcd.Tests;

[Needs(Need.RealTime | Need.Sockets)]
public sealed class EtcdMaintenanceTests : IAsyncLifetime
{
    private const string Size = "etcd_mvcc_db_total_size_in_bytes";

    private readonly EndpointCluster _cluster =
        new(servers: 1) { Configure = etcd => etcd.TransactionOperationsMax = 10_000 };

    private readonly string _folder = Directory.CreateTempSubdirectory("raftakka-").FullName;

    private EtcdCaller Etcd => field ??= _cluster.Connect();

    public Task InitializeAsync() => _cluster.InitializeAsync();

    public Task DisposeAsync()
    {
        Directory.Delete(_folder, recursive: true);
        return _cluster.DisposeAsync();
    }

    [Fact]
    public async Task A_snapshot_is_a_backup_with_the_hash_that_etcdctl_demands()
    {
        for (var key = 0; key < 3; key++) await Etcd.PutAsync($"{key}", new string('v', 1_000_000));
        using var call = Etcd.Maintenance.Snapshot(new());

        var bytes = await call.ResponseStream.ReadAllAsync().SelectMany(one => one.Blob).ToArrayAsync();

        Assert.Equal(32, bytes.Length % 512);
        Assert.Equal(SHA256.HashData(bytes.AsSpan(..^32)), bytes[^32..]);
        await File.WriteAllBytesAsync(Path.Combine(_folder, "saved.db"), bytes);
        using var disk = ReadOnlyDisk.Unlocked(_folder);
        Assert.InRange(Backup.Open(disk, "saved.db").Snapshot.Bytes, 3_000_000, bytes.Length);
    }

    [Fact]
    public async Task A_server_without_a_majority_saves_its_own_state()
    {
        var pair = new EndpointCluster(servers: 2) { FailsOver = true };
        try
        {
            await pair.InitializeAsync();
            var etcd = pair.Connect();
            await etcd.PutAsync("key", "the last value");
            await etcd.Maintenance.HashKVAsync(new());   // It waits until this server has applied the put.
            await pair.StopAsync(1);
            using var call = etcd.Maintenance.Snapshot(new());

            var bytes = await call.ResponseStream.ReadAllAsync().SelectMany(one => one.Blob).ToArrayAsync();

            Assert.NotEqual(-1, bytes.AsSpan().IndexOf("the last value"u8));
        }
        finally
        {
            await pair.DisposeAsync();
        }
    }

    [Theory]
    [InlineData(null), InlineData("http://127.0.0.1")]
    public async Task A_WebSocket_is_told_what_to_use_instead(string? origin)
    {
        Etcd.Http.DefaultRequestHeaders.Add("Sec-WebSocket-Key", "AAAAAAAAAAAAAAAAAAAAAA==");
        if (origin is not null) Etcd.Http.DefaultRequestHeaders.Add("Origin", origin);

        Assert.Matches("^405 .*WebSocket is not served", await Etcd.GetAsync("/v3/watch"));
    }

    [Fact]
    public async Task A_full_store_has_an_alarm_until_it_has_room_or_is_disarmed()
    {
        var value = new string('v', 600_000);
        await Etcd.PutAsync("first", value);
        await _cluster.Native.ConfigureAsync(new KeyValueSettings { StoreBytesMax = 1 << 20 });
        Assert.Empty((await Etcd.Maintenance.AlarmAsync(new())).Alarms);

        await ErrorOf(Etcd.PutAsync("second", value));

        var alarm = (await Etcd.Maintenance.AlarmAsync(new())).Alarms.Single();
        var status = await Etcd.Maintenance.StatusAsync(new());
        Assert.Contains($"memberID:{status.Header.MemberId} alarm:NOSPACE ", status.Errors);
        Assert.Contains("ALARM NOSPACE", await Etcd.GetAsync("/health"));

        await Etcd.Maintenance.AlarmAsync(
            new() { Action = AlarmAction.Deactivate, Alarm = alarm.Alarm, MemberID = alarm.MemberID });
        Assert.Empty((await Etcd.Maintenance.AlarmAsync(new())).Alarms);

        await ErrorOf(Etcd.PutAsync("second", value));
        Assert.Single((await Etcd.Maintenance.AlarmAsync(new())).Alarms);

        await Etcd.Keys.DeleteRangeAsync(new() { Key = Bytes("first") });
        Assert.Empty((await Etcd.Maintenance.AlarmAsync(new())).Alarms);
    }

    [Fact]
    public async Task Metrics_follow_the_calls_and_the_size_of_the_store()
    {
        Assert.InRange((await Etcd.Maintenance.StatusAsync(new())).DbSize, 1, 1000);
        await _cluster.Native.ConfigureAsync(new KeyValueSettings { StoreBytesMax = 2L << 30 });
        var revision = 0L;
        for (var put = 0; put < 25; put++) revision = await Etcd.PutAsync("key", new string('v', 4096));
        await ErrorOf(Etcd.PutAsync(""));
        using var watch = Etcd.Watch();
        await watch.CreateAsync("key");

        var metrics = await MetricsAsync();

        const string Put = """grpc_method="Put",grpc_service="etcdserverpb.KV",grpc_type="unary"}""";
        Assert.Equal(26, metrics["grpc_server_started_total{" + Put]);
        Assert.Equal(25, metrics["""grpc_server_handled_total{grpc_code="OK",""" + Put]);
        Assert.Equal(1, metrics["etcd_server_has_leader"]);
        Assert.Equal(1, metrics["etcd_server_leader_changes_seen_total"]);
        Assert.Equal(1, metrics["etcd_debugging_mvcc_watcher_total"]);
        Assert.Equal(2L << 30, metrics["etcd_server_quota_backend_bytes"]);
        Assert.Equal(2L << 30, (await Etcd.Maintenance.StatusAsync(new())).DbSizeQuota);
        Assert.InRange(metrics["etcd_disk_wal_fsync_duration_seconds_count"], 25, 1000);
        Assert.InRange(metrics["etcd_network_client_grpc_received_bytes_total"], 102_400, 110_000);
        Assert.InRange(metrics[Size], 102_400, 150_000);

        await Etcd.Keys.CompactAsync(new() { Revision = revision });

        metrics = await MetricsAsync();
        Assert.InRange(metrics[Size], 4096, 20_000);
        Assert.Equal(1, metrics["""grpc_server_handled_total{grpc_code="InvalidArgument",""" + Put]);
    }

    [Fact]
    public async Task A_transaction_may_be_as_long_as_the_setting_says()
    {
        var puts = Enumerable.Range(0, 10_001).Select(key => new RequestOp { RequestPut = Put($"k{key}") });
        var gets = Enumerable.Repeat(new RequestOp { RequestRange = new() { Key = Bytes("k1") } }, 300);
        using var watch = Etcd.Watch();
        await watch.CreateAsync("k");

        var refusal = await ErrorOf(Etcd.Keys.TxnAsync(new() { Success = { puts } }));
        var written = await Etcd.Keys.TxnAsync(new() { Success = { puts.Skip(1) } });

        Assert.Equal("InvalidArgument: etcdserver: too many operations in txn request", refusal);
        Assert.Equal(10_000, written.Responses.Count);
        Assert.Equal(10_000, (await watch.NextAsync()).Events.Count);
        Assert.Equal(300, (await Etcd.Keys.TxnAsync(new() { Success = { gets } })).Responses.Count);
    }

    private async Task<Dictionary<string, double>> MetricsAsync() =>
        (await Etcd.Http.GetStringAsync("/metrics")).Split('\n')
        .Where(line => line is [not '#', ..]).Select(line => line.Split(' '))
        .ToDictionary(words => words[0], words => double.Parse(words[1], CultureInfo.InvariantCulture));
}
