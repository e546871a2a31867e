using RaftAkka.Client;
using RaftAkka.KeyValue.Data;
using RaftAkka.Processes.Support;

namespace RaftAkka.Processes;

/// <summary>Snapshots every few dozen entries, on real disks and between real processes.</summary>
[Needs(Need.RealTime | Need.Sockets | Need.Processes)]
public sealed class SnapshotTests
{
    private const string Often =
        "segment-bytes = 64 KiB, snapshots { every-entries = 60, every-bytes = 128 KiB, keep-entries = 10, keep = 1 }";

    private const int Some = 150;

    // The history of the store is a part of each snapshot.
    private static readonly KeyValueSettings NoHistory = new() { HistoryBytesMax = 0 };

    [Fact]
    [Needs(Need.LongRun)]
    public async Task Snapshots_bound_the_disk_space_and_the_time_of_a_start()
    {
        using var cluster = await Cluster.StartOneAsync(Often);
        await using var client = new TestClient(cluster.ClientFile);
        await client.Keys.ConfigureAsync(NoHistory);

        // 12 MB of log if nothing is deleted; the state is 200 KB.
        for (var round = 0; round < 60; round++)
            await Task.WhenAll(Enumerable.Range(0, 20).Select(key =>
                client.Keys.PutAsync($"key {key}", $"{round} {new string('x', 10_000)}")));

        // Some segments and snapshots, and what is on its way from one to the other.
        await Within.Eventually("it keeps less than 4 MB", () => cluster.BytesOf("n1") < 4_000_000);

        await cluster.KillAsync("n1");
        await cluster.StartAsync("n1");
        Assert.StartsWith("59 ", (await client.Keys.GetAsync("key 7"))!.ValueText, StringComparison.Ordinal);
    }

    [Fact]
    [Needs(Need.LongRun)]
    public async Task A_server_that_was_down_for_long_catches_up_from_a_snapshot()
    {
        using var cluster = await Cluster.StartThreeAsync(Often);
        await using var client = new TestClient(cluster.ClientFile);
        await client.Keys.ConfigureAsync(NoHistory);
        await client.Keys.PutAsync("before", "1");
        var away = (await NotLeading(cluster, client)).First();
        await cluster.KillAsync(away);
        await PutAsync(client, count: 400, bytes: 2_000);

        await cluster.StartAsync(away);

        await AllHaveTheSame(client);
        var status = (await client.Raft.StatusAsync(Patience.Limit)).Servers.Single(server => server.Server?.Value == away).Status!;
        Assert.True(status.FirstIndex.Value > 300, $"its log begins with {status.FirstIndex}, so it was not sent a snapshot");

        // The server counts for the quorum: the cluster serves without the other follower.
        await cluster.KillAsync((await NotLeading(cluster, client)).First(id => id != away));
        await client.Keys.PutAsync("after", "2");
        Assert.Equal("1", (await client.Keys.GetAsync("before"))?.ValueText);
    }

    [Fact, Needs(Need.LongRun)]
    public async Task Writes_survive_kills_while_snapshots_are_taken()
    {
        using var cluster = await Cluster.StartThreeAsync(Often, timing: Timing.Default);
        await using var client = new TestClient(cluster.ClientFile);
        await client.Keys.ConfigureAsync(NoHistory);
        var recorder = new Recorder(client.Keys);

        // A snapshot every 60 entries, so that some of the kills meet one.
        var history = await recorder.DuringEachAsync(cluster.Ids, Some, async id =>
        {
            await cluster.KillAsync(id);
            await recorder.SlowUntilAsync(cluster.StartAsync(id));
        });

        AssertHistory.IsLinearizable(history);
        await AllHaveTheSame(client);
    }

    [Fact, Needs(Need.LongRun)]
    public async Task Writes_survive_kills_of_the_sender_and_receiver_of_a_snapshot()
    {
        using var cluster = await Cluster.StartThreeAsync(Often, timing: Timing.Default);
        await using var client = new TestClient(cluster.ClientFile);
        await client.Keys.ConfigureAsync(NoHistory);
        await PutAsync(client, count: 200, bytes: 10_000);   // A snapshot of some dozen chunks.
        var recorder = new Recorder(client.Keys);

        var history = await recorder.DuringAsync(async () =>
        {
            for (var round = 0; round < 3; round++)
            {
                var away = (await NotLeading(cluster, client)).First();
                await cluster.KillAsync(away);
                await recorder.MoreAcknowledgedAsync(2 * Some);

                // As soon as it says that it is ready, the leader finds out what it lacks.
                await recorder.SlowUntilAsync(cluster.StartAsync(away));
                await cluster.KillAsync(round % 2 == 0 ? away : await client.LeaderAsync());
                foreach (var id in cluster.Ids.Where(id => !cluster[id].IsRunning))
                    await recorder.SlowUntilAsync(cluster.StartAsync(id));
            }

            await recorder.MoreAcknowledgedAsync(Some);
        });

        AssertHistory.IsLinearizable(history);
        await AllHaveTheSame(client);
    }

    private static async Task PutAsync(TestClient client, int count, int bytes)
    {
        for (var number = 0; number < count; number++) await client.Keys.PutAsync($"key {number}", new string('x', bytes));
    }

    private static async Task<IEnumerable<string>> NotLeading(Cluster cluster, TestClient client)
    {
        var leader = await client.LeaderAsync();
        return cluster.Ids.Where(id => id != leader && cluster[id].IsRunning);
    }

    private static Task<ClusterStatus> AllHaveTheSame(TestClient client) => Within.Eventually(
        "all servers have applied the same", () => client.Raft.StatusAsync(),
        status => status.HasQuorum
            && status.Servers.All(server => server.Status is not null)
            && status.Servers.Select(server => server.Status!.AppliedIndex).Distinct().Count() == 1);
}
