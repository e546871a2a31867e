using RaftAkka.Processes.Support;

namespace RaftAkka.Processes;

/// <summary>
/// An acknowledged write outlives what happens to the processes, and reads show it: a judge checks everything that
/// the clients saw.
/// </summary>
[Needs(Need.RealTime | Need.Sockets | Need.Processes)]
public sealed class CrashTests
{
    // Enough that the cluster serves again, and not just answers what was under way.
    private const int Some = 200;

    [Fact]
    public async Task Writes_survive_kills_of_the_leader()
    {
        using var cluster = await Cluster.StartThreeAsync(timing: Timing.Default);
        await using var client = new TestClient(cluster.ClientFile);
        var recorder = new Recorder(client.Keys);
        await client.SettledAsync();

        var history = await recorder.DuringEachAsync(Enumerable.Range(1, 3), Some, async _ =>
        {
            var leader = await client.LeaderAsync();
            await cluster.KillAsync(leader);
            await recorder.MoreAcknowledgedAsync(Some);
            await recorder.SlowUntilAsync(cluster.StartAsync(leader));
        });

        AssertHistory.IsLinearizable(history);
    }

    [Fact, Needs(Need.LongRun)]
    public async Task Writes_survive_a_rolling_restart()
    {
        using var cluster = await Cluster.StartThreeAsync(timing: Timing.Default);
        await using var client = new TestClient(cluster.ClientFile);
        var recorder = new Recorder(client.Keys);
        await client.SettledAsync();

        var history = await recorder.DuringEachAsync(cluster.Ids, Some, async id =>
        {
            await cluster.StopAsync(id);
            await recorder.SlowUntilAsync(cluster.StartAsync(id));
        });

        AssertHistory.IsLinearizable(history);
    }

    [Fact]
    public async Task Writes_survive_a_restart_of_all_servers_at_once()
    {
        using var cluster = await Cluster.StartThreeAsync(timing: Timing.Default);
        await using var client = new TestClient(cluster.ClientFile);
        var recorder = new Recorder(client.Keys);
        await client.SettledAsync();

        var history = await recorder.DuringEachAsync(Enumerable.Range(1, 2), Some, async _ =>
        {
            await cluster.KillAsync(cluster.Ids);
            await cluster.StartAsync(cluster.Ids);
        });

        AssertHistory.IsLinearizable(history);
    }
}
