using Akka.Actor;
using Akka.Event;
using RaftAkka.Cluster.Formation;
using RaftAkka.Coordination.Store;
using RaftAkka.KeyValue;

namespace RaftAkka.Cluster.Tests.Formation;

public sealed class DepartureTests
{
    private readonly FormationWorld _world = new();

    [Fact]
    public async Task Servers_stay_until_the_other_stopping_nodes_have_released_their_leases()
    {
        var (first, second) = (await StopAsync(port: 1), await StopAsync(port: 2));
        await first.Leases.DisposeAsync();

        var waiting = first.Departure.WaitForOthersAsync();
        Assert.False(waiting.IsCompleted);

        await second.Leases.DisposeAsync();
        await Task.WhenAll(waiting, second.Departure.WaitForOthersAsync()).WaitAsync(Patience.Limit);
    }

    [Fact]
    public async Task Without_a_majority_nobody_waits()
    {
        var (first, _) = (await StopAsync(port: 1), await StopAsync(port: 2));
        _world.HasMajority = false;

        await first.Departure.WaitForOthersAsync().WaitAsync(Patience.Limit);
        await (await StopAsync(port: 3)).Departure.WaitForOthersAsync().WaitAsync(Patience.Limit);
    }

    private async Task<(Departure Departure, LeaseStore Leases)> StopAsync(int port)
    {
        var leases =
            new LeaseStore(new KeyValueClient(_world.Start()), "l/", _world.Clock, NoLogger.Instance);
        var departure =
            new Departure(new Address("akka.tcp", "shop", "host", port), leases, FormationWorld.TimeToLive);
        await departure.AnnounceAsync();
        return (departure, leases);
    }
}
