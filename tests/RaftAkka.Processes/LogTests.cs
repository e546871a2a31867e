using RaftAkka.Processes.Support;

namespace RaftAkka.Processes;

/// <summary>What an operator reads in the logs of real servers, at the default level.</summary>
[Needs(Need.RealTime | Need.Sockets | Need.Processes)]
public sealed class LogTests
{
    private const int User1 = 10;

    [Fact]
    [Needs(Need.LongRun)]
    public async Task A_killed_leader_costs_each_survivor_a_few_lines_that_tell_the_story()
    {
        using var cluster = await Cluster.StartThreeAsync(timing: Timing.Default);
        await using var client = new TestClient(cluster.ClientFile);
        var killed = (await client.SettledAsync()).Leader!.Value.Value;
        var survivors = cluster.Ids.Where(id => id != killed).ToArray();

        await cluster.KillAsync(killed);
        await AllSayAsync($"{killed} (127.0.0.1:{cluster.PortOf(killed)}) has not answered");
        var leader = await client.LeaderAsync();
        await cluster.StartAsync(killed);
        await AllSayAsync("answers again");

        var follower = survivors.Single(id => id != leader);
        Assert.Contains("starting RaftAkka 0.", cluster[leader].Error, StringComparison.Ordinal);
        Assert.Contains("elected leader", cluster[leader].Error, StringComparison.Ordinal);
        Assert.Contains($"the leader is {leader}", cluster[follower].Error, StringComparison.Ordinal);
        Assert.Contains($"lost the leader, {killed}", cluster[follower].Error, StringComparison.Ordinal);
        Assert.All(survivors, id => Assert.InRange(cluster[id].Error.Split('\n').Length, 5, 20));

        Task AllSayAsync(string line) => Task.WhenAll(survivors.Select(survivor => cluster[survivor].ComplainsAsync(line)));
    }

    [FactOn(Systems.Linux)]
    public async Task A_running_server_logs_debug_messages_after_a_signal_and_stops_at_the_next()
    {
        using var server = new OneServer();
        using var node = await server.StartAsync();

        node.Signal(User1);
        await node.ComplainsAsync("the log level is now debug");
        node.Signal(User1);
        await node.ComplainsAsync("the log level is now info");

        node.Signal(Signals.Terminate);
        Assert.Equal(0, (await node.EndedAsync()).Status);
        Assert.DoesNotContain(" error ", node.Error, StringComparison.Ordinal);
        Assert.Contains("raft n1: stopped", node.Error, StringComparison.Ordinal);
    }
}
