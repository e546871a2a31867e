using RaftAkka.Processes.Support;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Settings;

namespace RaftAkka.Processes;

/// <summary>
/// A leader's process is stopped, as by a debugger or a machine that swaps, and continues when another server leads: it
/// must not answer with stale data.
/// </summary>
public abstract class PausedLeaderTests(string settings)
{
    // Enough that the cluster serves again, and not just answers what was under way.
    private const int Some = 200;

    // Several: the first of them may arrive with what deposes the leader.
    private const int Reads = 8;

    [FactOn(Systems.Unix)]
    public async Task A_leader_that_resumes_after_a_pause_serves_no_stale_read()
    {
        using var cluster = await Cluster.StartThreeAsync(settings, timing: Timing.Default);
        await using var client = new TestClient(cluster.ClientFile);
        await client.SettledAsync();
        var leader = await client.LeaderAsync();
        var reader = await client.AskAloneAsync(leader);
        await client.Keys.PutAsync("key", "old");
        reader.Ask("key");
        Assert.True(RawReader.Says(await reader.AnswerAsync(), "old"u8));

        cluster[leader].Signal(Signals.Stop);
        await client.Keys.PutAsync("key", "new");
        for (var read = 0; read < Reads; read++) reader.Ask("key");   // They wait in its sockets until it wakes.
        cluster[leader].Signal(Signals.Continue);

        for (var read = 0; read < Reads; read++)
        {
            var answer = await reader.AnswerAsync();
            Assert.False(RawReader.Says(answer, "old"u8), $"{leader} says what was true before: {answer}");
            Assert.True(answer is BatchRefused || RawReader.Says(answer, "new"u8), $"{answer}");
        }
    }

    [SkippableFact, Needs(Need.LongRun)]
    public async Task Histories_with_pausing_leaders_are_linearizable()
    {
        Skip.If(OperatingSystem.IsWindows(), FactOnAttribute.ReasonToSkip(Systems.Unix));
        using var cluster = await Cluster.StartThreeAsync(settings, timing: Timing.Default);
        await using var client = new TestClient(cluster.ClientFile, given => given with { ReadFrom = ReadFrom.Any });
        var recorder = new Recorder(client.Keys);
        await client.SettledAsync();

        var history = await recorder.DuringEachAsync(Enumerable.Range(1, 3), Some, async _ =>
        {
            var leader = await client.LeaderAsync();
            cluster[leader].Signal(Signals.Stop);
            await recorder.MoreAcknowledgedAsync(Some);
            cluster[leader].Signal(Signals.Continue);
        });

        AssertHistory.IsLinearizable(history);
    }

    [Needs(Need.RealTime | Need.Sockets | Need.Processes)]
    public sealed class WithQuorumReads() : PausedLeaderTests("");

    [Needs(Need.RealTime | Need.Sockets | Need.Processes)]
    public sealed class WithLeaseReads() : PausedLeaderTests("reads = lease");
}
