using RaftAkka.Processes.Support;

namespace RaftAkka.Processes;

/// <summary>
/// An acknowledged write outlives what happens to the processes, and reads show it: a judge checks everything that
/// the clients saw.
/// </summary>
public sealed class CrashTests(SharedCluster servers) : IClassFixture<SharedCluster>
{
    // Enough that the cluster serves again, and not just answers what was under way.
    private const int Some = 200;

    private readonly Cluster _cluster = servers.Cluster;

    [Fact]
    public async Task Writes_survive_kills_of_the_leader()
    {
        await using var client = new TestClient(_cluster.ClientFile);
        var recorder = new Recorder(client.Keys);
        await client.SettledAsync();

        var history = await recorder.DuringEachAsync(Enumerable.Range(1, 3), Some, async _ =>
        {
            var leader = await client.LeaderAsync();
            await _cluster.KillAsync(leader);
            await recorder.MoreAcknowledgedAsync(Some);
            await recorder.SlowUntilAsync(_cluster.StartAsync(leader));
        });

        AssertHistory.IsLinearizable(history);
    }

    [Fact]
    public async Task Writes_survive_a_rolling_restart()
    {
        await using var client = new TestClient(_cluster.ClientFile);
        var recorder = new Recorder(client.Keys);
        await client.SettledAsync();

        var history = await recorder.DuringEachAsync(_cluster.Ids, Some, async id =>
        {
            await _cluster.StopAsync(id);
            await recorder.SlowUntilAsync(_cluster.StartAsync(id));
        });

        AssertHistory.IsLinearizable(history);
    }

    [Fact]
    public async Task Writes_survive_a_restart_of_all_servers_at_once()
    {
        await using var client = new TestClient(_cluster.ClientFile);
        var recorder = new Recorder(client.Keys);
        await client.SettledAsync();

        var history = await recorder.DuringEachAsync(Enumerable.Range(1, 2), Some, async _ =>
        {
            await _cluster.KillAsync(_cluster.Ids);
            await _cluster.StartAsync(_cluster.Ids);
        });

        AssertHistory.IsLinearizable(history);
    }
}
