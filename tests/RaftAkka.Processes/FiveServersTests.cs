using RaftAkka.Processes.Support;
using RaftAkka.Protocol;

namespace RaftAkka.Processes;

[Needs(Need.RealTime | Need.Sockets | Need.Processes)]
public sealed class FiveServersTests
{
    [Fact]
    public async Task Five_servers_elect_a_leader_and_serve_after_it_stops()
    {
        using var cluster = await Cluster.StartAsync(Timing.Default);
        await using var client = new TestClient(cluster.ClientFile);

        var status = await client.SettledAsync();
        var leader = Assert.Single(status.Servers, server => server.Status?.Role == ServerRole.Leader);
        Assert.Equal(5, status.Servers.Count);
        await SetGetAndDeleteFiveKeys(client.Keys);

        await cluster.StopAsync(leader.Server!.Value.Value, within: TimeSpan.FromSeconds(5));   // As a node promises.
        var successor = await Within.Eventually(
            "a leader in place of the one that was closed", client.LeaderAsync, id => id != leader.Server.Value.Value);
        await SetGetAndDeleteFiveKeys(client.Keys);

        await cluster.StopAsync(cluster.Ids.Where(id => cluster[id].IsRunning));
        Assert.All(cluster.Ids, id => Assert.Single(cluster[id].Out.Split('\n', StringSplitOptions.RemoveEmptyEntries)));
        Assert.Contains(successor, cluster.Ids);
    }

    private static async Task SetGetAndDeleteFiveKeys(KeyValueClient keys)
    {
        foreach (var number in Enumerable.Range(1, 5)) await keys.PutAsync($"key {number}", $"value {number}");

        foreach (var number in Enumerable.Range(1, 5))
            Assert.Equal($"value {number}", (await keys.GetAsync($"key {number}"))?.ValueText);

        foreach (var number in Enumerable.Range(1, 5))
        {
            Assert.True((await keys.DeleteAsync($"key {number}")).Deleted);
            Assert.Null(await keys.GetAsync($"key {number}"));
        }
    }
}
