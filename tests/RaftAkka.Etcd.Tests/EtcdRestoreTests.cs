using Etcdserverpb;
using RaftAkka.Operations;
using RaftAkka.Testing;
using static RaftAkka.Etcd.Tests.EtcdCaller;

namespace RaftAkka.Etcd.Tests;

/// <summary>How clients recover from "compacted" after a restore, while nobody writes.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class EtcdRestoreTests : IAsyncLifetime
{
    private readonly EndpointCluster _old = new(servers: 1);
    private readonly EndpointCluster _new = new(servers: 1) { Name = "restored" };

    public async Task InitializeAsync()
    {
        await _old.InitializeAsync();
        await _old.Connect().PutAsync("k", "old");
        await SaveAsync(_old, _new.PathOf("backup"));
        Restoration.Run(_new.PathOf("backup"), _new.PathOf("n0"), new(_new.Name), new("n0"));
        await _new.InitializeAsync();
    }

    public Task DisposeAsync() => Task.WhenAll(_old.DisposeAsync(), _new.DisposeAsync());

    [Theory, InlineData(false), InlineData(true)]
    public async Task The_revision_that_is_named_as_compacted_can_be_read_and_watched(bool restarts)
    {
        if (restarts) await RestartFromSnapshotAsync();
        var caller = _new.Connect();
        using OpenWatch old = caller.Watch(), resumed = caller.Watch();

        await old.CreateAsync("k", new() { StartRevision = 2 });
        var named = (await old.NextAsync()).CompactRevision;

        var read = await caller.Keys.RangeAsync(new(Prefix("k")) { Revision = named });
        Assert.Equal((named, "old"), (read.Header.Revision, read.Kvs[0].Value.ToStringUtf8()));
        await resumed.CreateAsync("k", new() { StartRevision = named });
        await resumed.SendAsync(new() { ProgressRequest = new() });
        Assert.False((await resumed.NextAsync()).Canceled);
        await caller.PutAsync("k", "new");
        Assert.Equal(named + 1, Assert.Single((await resumed.NextAsync()).Events).Kv.ModRevision);
    }

    [Fact]
    public async Task A_later_compaction_is_named_as_before()
    {
        var caller = _new.Connect();
        var first = await caller.PutAsync("k", "new");
        await caller.Keys.CompactAsync(new() { Revision = first });
        using var watch = caller.Watch();

        await watch.CreateAsync("k", new() { StartRevision = 2 });

        Assert.Equal(first, (await watch.NextAsync()).CompactRevision);
    }

    private static async Task SaveAsync(EndpointCluster cluster, string path)
    {
        await using var file = File.Create(path);
        using var snapshot = cluster.Connect().Maintenance.Snapshot(new SnapshotRequest());
        while (await snapshot.ResponseStream.MoveNext(default).WaitAsync(Patience.Limit))
            await file.WriteAsync(snapshot.ResponseStream.Current.Blob.Memory);
    }

    // A server that starts from this snapshot does not apply the entry with the jump again.
    private async Task RestartFromSnapshotAsync()
    {
        await Within.Eventually(
            "the record of the jump", () => Task.FromResult(_new.RecordsOf(0).Find("jump")),
            record => record is not null);
        await SaveAsync(_new, _new.PathOf("later"));
        await _new.StopAsync(0);
        await _new.StartAsync(0);
    }
}
