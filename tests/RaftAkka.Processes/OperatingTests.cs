using RaftAkka.Processes.Support;
using RaftAkka.Tool.Up;

namespace RaftAkka.Processes;

/// <summary>What an operator does with a cluster of node processes that serves meanwhile.</summary>
[Needs(Need.RealTime | Need.Sockets | Need.Processes | Need.LongRun)]
public sealed class OperatingTests
{
    private const int Some = 50;

    [Fact]
    public async Task A_stopping_leader_transfers_leadership_first()
    {
        using var cluster = await Cluster.StartThreeAsync();
        await using var client = new TestClient(cluster.ClientFile);
        var recorder = new Recorder(client.Keys);
        await client.SettledAsync();

        var history = await recorder.DuringAsync(async () =>
        {
            await recorder.MoreAcknowledgedAsync(Some);
            var before = await client.SettledAsync();
            await cluster.StopAsync(before.Leader!.Value.Value);
            await recorder.MoreAcknowledgedAsync(Some);

            // One election, by the server that the leader chose. Without a transfer, the others would have timed out first.
            Assert.Contains("transferring leadership to", cluster[before.Leader.Value.Value].Error, StringComparison.Ordinal);
        });

        AssertHistory.IsLinearizable(history);
    }

    [Fact]
    public async Task Servers_and_clients_find_a_server_that_moved_to_another_port()
    {
        using var cluster = await Cluster.StartThreeAsync();
        await using var client = new TestClient(cluster.ClientFile);
        await client.Keys.PutAsync("key", "value");
        var before = await client.SettledAsync();
        var leader = before.Leader!.Value.Value;
        var moves = cluster.Ids.First(id => id != leader);

        await cluster.StopAsync(moves);
        var address = $"127.0.0.1:{FreePorts.Find(1)[0]}";
        await DoneAsync(cluster, "member", "update", moves, address);
        var members = before.Servers.Select(server =>
            $$"""{ id = {{server.Server}}, address = "{{(server.Server?.Value == moves ? address : server.Address)}}" }""");
        File.AppendAllText(cluster.FileOf(moves), $"raft.members = [ {string.Join(", ", members)} ]\n");
        await cluster.StartAsync(moves);

        var status = await client.SettledAsync();
        Assert.Contains(status.Servers, server => server.Server?.Value == moves && server.Address == address);
        await DoneAsync(cluster, "transfer", moves);
        Assert.Equal("value", (await client.Keys.GetAsync("key"))?.ValueText);
        Assert.Equal(moves, await client.LeaderAsync());
    }

    [Fact]
    public async Task An_update_warns_of_a_wrong_address_although_its_server_runs()
    {
        using var cluster = await Cluster.StartThreeAsync();
        await using var client = new TestClient(cluster.ClientFile);
        var status = await client.SettledAsync();
        var follower = status.Servers.First(server => server.Server != status.Leader);

        Assert.Contains("does not answer", await UpdateAsync($"127.0.0.1:{FreePorts.Find(1)[0]}"));
        Assert.Equal("", await UpdateAsync(follower.Address));

        async Task<string> UpdateAsync(string address)
        {
            var ended = await EmbeddedTool.RunAsync(
                ["member", "update", $"{follower.Server}", address, "--config", cluster.ClientFile]);
            Assert.True(ended.Status == 0, ended.Error);
            return ended.Error;
        }
    }

    [Fact]
    public async Task One_survivor_of_a_lost_majority_becomes_a_cluster_of_its_own()
    {
        using var cluster = await Cluster.StartThreeAsync();
        await using var client = new TestClient(cluster.ClientFile);
        await client.Keys.PutAsync("key", "value");
        var survivor = (await client.SettledAsync()).Leader!.Value.Value;
        var watching = client.Keys.WatchAsync(new KeyValue.Data.WatchQuery("other") { From = 2 }).FirstAsync().AsTask();
        await cluster.KillAsync(cluster.Ids.Where(id => id != survivor));

        var lost = await EmbeddedTool.RunAsync("status", "--config", cluster.ClientFile, "--timeout", "2s");
        Assert.Equal(3, lost.Status);
        Assert.Contains("no quorum", lost.Out + lost.Error, StringComparison.OrdinalIgnoreCase);
        await cluster.KillAsync(survivor);
        var asked = await RunningTool.RunAsync("recover", "--data", cluster.DataOf(survivor));
        Assert.Equal(2, asked.Status);   // Nobody confirmed.
        var recovered = await EmbeddedTool.RunAsync("recover", "--data", cluster.DataOf(survivor), "--yes");
        Assert.Equal(0, recovered.Status);
        await cluster.StartAsync(survivor);

        Assert.Equal("value", (await client.Keys.GetAsync("key"))?.ValueText);
        Assert.Equal(survivor, (await client.LeaderAsync()));
        var ended = await Assert.ThrowsAsync<KeyValueRefusedException>(() => watching.WaitAsync(Patience.Limit));
        Assert.Equal(KeyValueRefusal.Compacted, ended.Reason);
        var back = cluster.Ids.First(id => id != survivor);
        await cluster.StartAsync(back);
        await cluster[back].ComplainsAsync("was removed from the cluster");
        await client.Keys.PutAsync("key", "more");
        Assert.Equal([survivor], (await client.Raft.StatusAsync(Patience.Limit)).Servers.Select(server => server.Server?.Value));
    }

    private static async Task DoneAsync(Cluster cluster, params string[] called)
    {
        var ended = await EmbeddedTool.RunAsync([.. called, "--config", cluster.ClientFile]);
        Assert.True(ended.Status == 0, ended.Out + ended.Error);
    }
}
