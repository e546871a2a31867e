using Akka.Discovery;
using RaftAkka.Cluster.Formation;
using RaftAkka.Coordination;
using RaftAkka.KeyValue;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Cluster.Tests.Guarantees;

[Needs(Need.RealTime | Need.Sockets)]
public sealed class DiscoveryTests : IDisposable
{
    private const string Folder = "akka/leases/#discovery";

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_lookup_finds_the_nodes_of_this_store_but_not_those_that_it_was_copied_with()
    {
        await using var node = await HostedNode.StartAsync(
            akka => akka.WithRaftCluster(_folder.Path).WithRaftDiscovery(), name: "MyShop");
        var (store, discovery) = (RaftLeases.Get(node.System).Store, Discovery.Get(node.System).Default);
        var port = Akka.Cluster.Cluster.Get(node.System).SelfAddress.Port;
        await Within.Eventually(
            "it is announced", () => store.Client.GetAsync($"{Folder}/MyShop/127.0.0.1:{port}"),
            entry => entry is not null);
        await store.Client.PutAsync($"{Folder}/MyShop/original:1", "2");

        foreach (var name in (string[])["MyShop", "myshop"])
        {
            var found = await Within.Eventually(
                "it answers", () => discovery.Lookup(name, Patience.Limit), one => one.Addresses.Count > 0);
            Assert.Equal(port, Assert.Single(found.Addresses).Port);
        }

        var unknown = await Assert.ThrowsAsync<TimeoutException>(
            () => new Announcements(store).FindAsync("MyShop", TimeSpan.FromSeconds(1)));
        Assert.Contains("original:1", unknown.Message, StringComparison.Ordinal);
    }
}
