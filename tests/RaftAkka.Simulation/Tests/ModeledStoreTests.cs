using RaftAkka.KeyValue;
using RaftAkka.KeyValue.Wire;
using RaftAkka.Simulation.Workloads;
using RaftAkka.TestKit;
using RaftAkka.TestKit.Runs;
using RaftAkka.TestKit.Worlds;

namespace RaftAkka.Simulation.Tests;

public sealed class ModeledStoreTests
{
    [Fact]
    public async Task A_seed_with_leases_and_watches_repeats()
    {
        var settings = new RunSettings(AllWorkloads.Named("store")) { Steps = 5000 };

        // As in a campaign, without xunit's synchronization context, which would move users to its own threads.
        var (first, second) = await Task.Run(() => (new SeedRun(3, settings).Run(), new SeedRun(3, settings).Run()));

        Assert.Empty(first.Violations);
        Assert.Equal(first.Fingerprint, second.Fingerprint);
    }

    // etcd's new leader starts the whole time again, which would make it 18 s.
    [Fact]
    public void A_new_leader_continues_with_the_remaining_time_of_a_lease() => Simulator.Run(
        () => new KeyValueMachine(),
        cluster => cluster.AddUsers(1, async user =>
        {
            var store = new KeyValueClient(user.Client) { LeaseIds = user.Random };
            await store.PutAsync("connected", "");
            var sent = user.Clock.GetTimestamp();
            await store.PutAsync("key", "", await store.GrantLeaseAsync(TimeSpan.FromSeconds(10)));

            await user.DelayAsync(TimeSpan.FromSeconds(8));
            var leader = cluster.World.Leader!;
            leader.Kill("the test kills the leader");

            // The test reads the server directly, because a client may need seconds to find it.
            await user.DelayAsync(TimeSpan.FromSeconds(10) - user.Clock.GetElapsedTime(sent));
            Assert.True(HasKey(cluster.World.Leader!));
            await user.DelayAsync(TimeSpan.FromSeconds(1));
            Assert.False(HasKey(cluster.World.Leader!));
            if (!leader.IsUp) leader.Start();
        }),
        new SimulationOptions { Seeds = 3, Steps = 1000, Faults = SimulatedFaults.None });

    private static bool HasKey(SimulatedServer server) =>
        ReplyReader.TryGet(default, server.Query(Request.Get("key"u8)), out var entry) && entry is not null;
}
