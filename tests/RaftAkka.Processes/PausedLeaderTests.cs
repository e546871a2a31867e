using RaftAkka.Processes.Support;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Settings;

namespace RaftAkka.Processes;

/// <summary>
/// A leader's process is stopped, as by a debugger or a machine that swaps, and continues when another server leads: it
/// must not answer with stale data.
/// </summary>
public sealed class PausedLeaderTests
{
    private const string WithLeases = "reads = lease";

    // Enough that the cluster serves again, and not just answers what was under way.
    private const int Some = 200;

    // Several: the first of them may arrive with what deposes the leader.
    private const int Reads = 8;

    [TheoryOn(Systems.Unix)]
    [InlineData("")]
    [InlineData(WithLeases)]
    public async Task A_leader_that_resumes_after_a_pause_serves_no_stale_read(string settings)
    {
        using var cluster = await Cluster.StartThreeAsync(settings);
        await using var client = new TestClient(cluster.ClientFile);
        await client.SettledAsync();
        var leader = await client.LeaderAsync();
        var reader = await client.AskAloneAsync(leader);
        await client.Keys.PutAsync("key", "old");
        reader.Ask("key");
        Assert.True(RawReader.Says(await reader.AnswerAsync(), "old"u8));

        cluster[leader].Signal(RunningTool.Stop);
        await client.Keys.PutAsync("key", "new");
        for (var read = 0; read < Reads; read++) reader.Ask("key");   // They wait in its sockets until it wakes.
        cluster[leader].Signal(RunningTool.Continue);

        for (var read = 0; read < Reads; read++)
        {
            var answer = await reader.AnswerAsync();
            Assert.False(RawReader.Says(answer, "old"u8), $"{leader} says what was true before: {answer}");
            Assert.True(answer is BatchRefused || RawReader.Says(answer, "new"u8), $"{answer}");
        }
    }

    [TheoryOn(Systems.Unix)]
    [InlineData("")]
    [InlineData(WithLeases)]
    public async Task Histories_with_pausing_leaders_are_linearizable(string settings)
    {
        using var cluster = await Cluster.StartThreeAsync(settings);
        await using var client = new TestClient(cluster.ClientFile, given => given with { ReadFrom = ReadFrom.Any });
        var recorder = new Recorder(client.Keys);

        var history = await recorder.DuringEachAsync(Enumerable.Range(1, 3), Some, async _ =>
        {
            var leader = await client.LeaderAsync();
            cluster[leader].Signal(RunningTool.Stop);
            await recorder.MoreAcknowledgedAsync(Some);
            cluster[leader].Signal(RunningTool.Continue);
        });

        AssertHistory.IsLinearizable(history);
    }

    [Fact]
    public async Task Without_a_majority_only_stale_reads_are_answered()
    {
        using var cluster = await Cluster.StartThreeAsync();
        await using var client = new TestClient(cluster.ClientFile);
        await client.Keys.PutAsync("key", "value");
        var survivor = cluster.Ids[0];
        var written = (await client.SettledAsync()).Servers.Max(server => server.Status!.AppliedIndex.Value);
        await Within.Eventually(
            "n1 has applied the write", () => client.Raft.StatusAsync(),
            status => status.Servers.All(server => server.Status?.AppliedIndex.Value >= written));
        await Within.Eventually("a server answers a stale read", async () =>
            await EmbeddedTool.RunAsync(Get(cluster, "--consistency", "stale", "--from", "any")),
            ended => ended is { Status: 0, Out: "value" });

        await cluster.KillAsync(cluster.Ids.Skip(1));

        var stale = await EmbeddedTool.RunAsync(Get(cluster, "--consistency", "stale"));
        Assert.Equal((0, "value"), (stale.Status, stale.Out));
        var linearizable = await EmbeddedTool.RunAsync(Get(cluster, "--from", "any", "--timeout", "2s"));
        Assert.Equal((3, ""), (linearizable.Status, linearizable.Out));
        Assert.True(cluster[survivor].IsRunning);
    }

    private static string[] Get(Cluster cluster, params string[] options) =>
        ["get", "key", "--config", cluster.ClientFile, .. options];
}
