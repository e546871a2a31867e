using Akka.Actor;
using Akka.Cluster.Sharding;
using RaftAkka.Cluster.Lifetime;
using RaftAkka.Cluster.Tests.Guarantees;
using RaftAkka.Hosting.Health;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using RaftAkka.Tool.Up;

namespace RaftAkka.Cluster.Tests.Lifetime;

[Needs(Need.RealTime | Need.Sockets)]
public sealed class ShardCountTests : IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly string _server = $"127.0.0.1:{FreePorts.Find(1)[0]}";

    [Fact]
    public async Task Another_number_of_shards_is_named_and_leaves_the_instance_ready()
    {
        await using var first = await StartAsync(_folder["data"]);
        await using var second = await StartAsync(directory: null);
        foreach (var (node, orders) in new[] { (first, 10), (second, 20) })
        {
            StartRegion(node, "orders", orders);
            StartRegion(node, "customers", shards: 5);
        }

        var report = await Within.Eventually("the first has compared", CompareAsync, seen => seen.IsReady
            && seen.Texts.Any(text => text.Contains("shards", StringComparison.Ordinal)));

        const string Fact = "The region 'orders' has 10 shards at this instance, and 20 at another";
        Assert.True(report.IsDegraded);
        Assert.StartsWith(Fact, Assert.Single(ShardCounts.Of(first.System).Problems).Text);
        Assert.Contains(Fact, await first.ReadLogAsync());

        async Task<ProblemReport> CompareAsync()
        {
            await ShardCounts.Of(first.System).CompareAsync();
            return await Readiness.ReportAsync(first.System, default);
        }
    }

    public void Dispose() => _folder.Dispose();

    private static void StartRegion(HostedNode node, string name, int shards) =>
        ClusterSharding.Get(node.System).Start(
            name, Props.Empty, ClusterShardingSettings.Create(node.System),
            HashCodeMessageExtractor.Create(shards, _ => null));

    private Task<HostedNode> StartAsync(string? directory) => HostedNode.StartAsync(akka =>
        akka.WithRaftCluster(cluster =>
        {
            cluster.Servers.Add(_server);
            if (directory is not null) (cluster.DataDirectory, cluster.Address) = (directory, _server);
        }));
}
