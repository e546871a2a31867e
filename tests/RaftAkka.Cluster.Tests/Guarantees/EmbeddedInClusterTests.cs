using Akka.Cluster.Hosting;
using Akka.Remote.Hosting;
using RaftAkka.Persistence;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Cluster.Tests.Guarantees;

[Needs(Need.RealTime | Need.Sockets)]
public sealed class EmbeddedInClusterTests
{
    [Fact]
    public async Task An_embedded_journal_in_an_Akka_cluster_gets_a_warning()
    {
        using var folder = new TempFolder();

        await using var node = await HostedNode.StartAsync(akka =>
            akka.WithRemoting("127.0.0.1", port: 0).WithClustering().WithRaftPersistence(folder["journal"]));

        Assert.Contains("is embedded, so no other node of the Akka cluster", await node.ReadLogAsync());
    }
}
