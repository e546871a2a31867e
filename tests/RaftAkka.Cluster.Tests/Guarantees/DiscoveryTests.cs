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
        await store.Client.PutAsync($"{Folder}/old/original:2", "");

        foreach (var name in (string[])["MyShop", "myshop"])
        {
            var found = await Within.Eventually(
                "it answers", () => discovery.Lookup(name, Patience.Limit), one => one.Addresses.Count > 0);
            Assert.Equal(port, Assert.Single(found.Addresses).Port);
        }

        // A node of 0.3.0 never answers, so only a key that outlasts its lease shows that it lives.
        var unknown = await Assert.ThrowsAsync<TimeoutException>(() =>
            new Announcements(store, TimeSpan.FromHours(1)).FindAsync("old", TimeSpan.FromSeconds(2.5)));
        Assert.Contains("unknown whether original:2", unknown.Message, StringComparison.Ordinal);
        Assert.Equal(
            ["original:2"], await new Announcements(store, TimeSpan.Zero).FindAsync("old", Patience.Limit));
    }
}
