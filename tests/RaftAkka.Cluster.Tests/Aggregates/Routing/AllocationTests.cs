using System.Collections.Immutable;
using Akka.Actor;
using RaftAkka.Cluster.Aggregates.Sharding;

namespace RaftAkka.Cluster.Tests.Aggregates.Routing;

public sealed class AllocationTests
{
    [Theory]
    [InlineData(false, "1"), InlineData(true, "")]
    public async Task An_unready_instance_loses_its_shards_unless_a_connection_has_closed(
        bool hasClosed, string moved)
    {
        var ready = new Region("ready");
        var allocations = ImmutableDictionary<IActorRef, IImmutableList<string>>.Empty
            .Add(ready, ["0"]).Add(new Region("unready"), ["1"]);
        var strategy = new ReadyFirstAllocation(
            akkas: null!, host => host == ready.Path.Address ? StartStage.Ready : StartStage.Unready,
            () => hasClosed);

        Assert.Equal(moved, string.Concat(await strategy.Rebalance(allocations, [])));
    }

    private sealed class Region(string host) : MinimalActorRef
    {
        public override ActorPath Path { get; } = ActorPath.Parse($"akka.tcp://shop@{host}:1/system/region");

        public override IActorRefProvider Provider => throw new NotSupportedException();
    }
}
