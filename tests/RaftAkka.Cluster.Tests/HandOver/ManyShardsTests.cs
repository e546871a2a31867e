using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using RaftAkka.Cluster.Tests.Guarantees;
using RaftAkka.Coordination;
using RaftAkka.KeyValue;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Cluster.Tests.HandOver;

[Needs(Need.RealTime | Need.Sockets)]
public sealed class ManyShardsTests
{
    private const int Shards = 1000;

    [Fact]
    public async Task A_thousand_shards_stop_and_release_their_leases()
    {
        using var folder = new TempFolder();
        await using var node = await HostedNode.StartAsync(akka => akka
            .WithRaftCluster(folder.Path)
            .WithShardRegion<Echo>("echoes", _ => Echo.Props, new ShardForEach(), new ShardOptions()));
        var (region, store) = (node.Actor<Echo>(), RaftLeases.Get(node.System).Store);
        await Task.WhenAll(Enumerable.Range(0, Shards).Select(id => region.Ask($"{id}", Patience.Limit)));
        Assert.Equal(Shards, await CountLeasesAsync());
        var linesOfStart = node.Log.Count();

        await region.GracefulStop(Patience.Limit, GracefulShutdown.Instance);

        // The leases of a node that is alone last for hours, so none has expired.
        await Within.Eventually("all are released", CountLeasesAsync, count => count == 0);
        Assert.DoesNotContain(
            node.Log.Skip(linesOfStart), line => line.Contains("lease", StringComparison.OrdinalIgnoreCase));

        Task<int> CountLeasesAsync() =>
            store.Client.ListAsync($"{store.Prefix}shop-shard-echoes-").CountAsync().AsTask();
    }

    private sealed class ShardForEach : IMessageExtractor
    {
        public string? EntityId(object message) => message as string;

        public object EntityMessage(object message) => message;

        public string? ShardId(object message) => message as string;

        public string ShardId(string entityId, object? messageHint = null) => entityId;
    }
}
