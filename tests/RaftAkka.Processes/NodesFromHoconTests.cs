using Akka.Actor;
using RaftAkka.KeyValue.Actors;
using RaftAkka.KeyValue.Data;
using RaftAkka.Processes.Support;

namespace RaftAkka.Processes;

/// <summary>The product as a newcomer meets it. No other test of the first tier starts a process.</summary>
[Exempt(
    Need.RealTime | Need.Sockets | Need.Processes,
    "It holds through any number of elections, and its client repeats each call for a minute.")]
public sealed class NodesFromHoconTests
{
    [Fact]
    public async Task A_write_of_a_client_actor_survives_the_death_of_the_leader()
    {
        using var cluster = await Cluster.StartThreeAsync();
        await using var client = new TestClient(cluster.ClientFile);
        var store = client.System.ActorOf(KeyValueClientActor.Props(client.Raft));

        await store.Ask<KeyVersion>(new Put("greeting", "hello"), Patience.Limit);
        await cluster.KillAsync(await client.LeaderAsync());

        var read = await store.Ask<GetResult>(new Get("greeting"), Patience.Limit);
        Assert.Equal("hello", read.Value);
    }
}
