using Akka.Actor;
using Akka.Cluster.Hosting;
using RaftAkka.Cluster.Formation;
using RaftAkka.KeyValue;
using RaftAkka.Persistence;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using RaftAkka.Tool.Up;

namespace RaftAkka.Cluster.Tests.Guarantees;

/// <summary>A node that is alone, with embedded servers.</summary>
public sealed class DevelopmentTests : IDisposable
{
    private const string Warning = "has no list of servers";

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Its_leases_outlast_a_breakpoint_but_do_not_hold_up_the_cluster_that_it_grows_to()
    {
        await using (var alone = await HostedNode.StartAsync(
            akka => akka.WithRaftCluster(_folder.Path).WithSingleton<Echo>("single", Echo.Props)))
        {
            await alone.Actor<Echo>().Ask("a", Within.Deadline);
            Assert.DoesNotContain(Warning, await alone.ReadLogAsync(), StringComparison.Ordinal);
            var store = new KeyValueClient(RaftCluster.Get(alone.System).StoreClient);
            var leases = await store.ListLeasesPageAsync();
            Assert.True(leases.Count >= 2);
            Assert.All(leases, lease => Assert.True(lease.TimeToLive > TimeSpan.FromHours(1)));

            var journal = alone.System.Settings.Config.GetConfig(RaftPersistence.JournalPluginId);
            Assert.All(
                (string[])["client.timeout", "circuit-breaker.call-timeout", "recovery-event-timeout"],
                key => Assert.True(journal.GetTimeSpan(key) >= TimeSpan.FromHours(1)));

            // What a killed process leaves.
            var left = await store.WithLeasePrefix("akka/leases/").GrantLeaseAsync(leases[0].TimeToLive);
            const string member = "akka/leases/#cluster/shop/members/akka.tcp://shop@127.0.0.1:1#1";
            await store.PutAsync(member, "2", left);
        }

        var address = $"127.0.0.1:{FreePorts.Find(1)[0]}";
        await using var listed = await HostedNode.StartAsync(
            akka => akka.WithRaftCluster(_folder.Path, address, address), "Production");
        await Within.Eventually("it begins a cluster", () => RaftFormation.Get(listed.System).IsMember);
        Assert.DoesNotContain(Warning, await listed.ReadLogAsync(), StringComparison.Ordinal);
        Assert.All(
            await new KeyValueClient(RaftCluster.Get(listed.System).StoreClient).ListLeasesPageAsync(),
            lease => Assert.Equal(TimeSpan.FromSeconds(10), lease.TimeToLive));
    }

    [Fact]
    public async Task It_warns_outside_development()
    {
        await using var node =
            await HostedNode.StartAsync(akka => akka.WithRaftCluster(_folder.Path), "Staging");

        Assert.Contains(Warning, await node.ReadLogAsync(), StringComparison.Ordinal);
    }
}
