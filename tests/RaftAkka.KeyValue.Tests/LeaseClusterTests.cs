using RaftAkka.TestKit;

namespace RaftAkka.KeyValue.Tests;

/// <summary>Leases of a cluster, whose leader writes the ticks.</summary>
[Needs(Need.RealTime)]
public sealed class LeaseClusterTests
{
    [Fact]
    public async Task A_lease_expires_on_all_servers_of_an_idle_cluster_after_its_leader_died()
    {
        await using var cluster = await RaftTestCluster.StartAsync(() => new KeyValueMachine(), PatientCluster.ForFailover);
        var store = new KeyValueClient(cluster.Client);
        await store.GrantLeaseAsync(TimeSpan.FromMilliseconds(500));

        // Second, so that a server with this lease has also had the short one.
        var lasting = await store.GrantLeaseAsync(TimeSpan.FromHours(1));
        await store.PutAsync("key", "", lasting);

        var leader = await cluster.WaitForLeaderAsync(Patience.Limit);
        leader.Kill();
        await cluster.WaitUntilAsync(
            () => cluster.Servers.All(server => server == leader || server.Read(LeasesOf).SequenceEqual([lasting])), Patience.Limit);

        Assert.Equal(lasting, (await store.GetAsync("key"))!.Lease);
        Assert.Equal([lasting], await store.ListLeasesAsync().Select(lease => lease.Id).ToListAsync());
    }

    private static IEnumerable<LeaseId> LeasesOf(KeyValueMachine machine) =>
        LeaseCodec.ReadPage(machine.Query(Request.Leasing(new ListLeases(LeaseId.None))))!.Select(lease => lease.Id);
}
