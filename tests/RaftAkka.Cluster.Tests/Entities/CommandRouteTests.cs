using Akka.Actor;
using Akka.Cluster.Sharding;
using RaftAkka.Cluster.Entities;
using RaftAkka.Cluster.Tests.Reminders;

namespace RaftAkka.Cluster.Tests.Entities;

[Needs(Need.Sockets | Need.RealTime | Need.LongRun)]
public sealed class CommandRouteTests
{
    // Its hash is int.MinValue, of which Akka's extractor takes the absolute value.
    private const string Overflowing = "aonmlqaqcy";

    private static readonly IMessageExtractor Extractor =
        HashCodeMessageExtractor.Create(30, message => message as string);

    [Theory, InlineData(false), InlineData(true)]
    public async Task An_id_whose_shard_throws_is_rejected_before_the_region_meets_it(bool hasEnvelope)
    {
        using var node = new ShardingSystem();
        var region = await ClusterSharding.Get(node.Sys)
            .StartAsync("hashed", Props.Empty, ClusterShardingSettings.Create(node.Sys), Extractor);
        object command = hasEnvelope ? new ShardingEnvelope(Overflowing, 1) : Overflowing;

        var failure = Assert.Throws<EntityException>(() => new CommandRoute(region, command));

        Assert.Equal(EntityFailure.Rejected, failure.Failure);
        Assert.Contains(nameof(OverflowException), failure.Message);
        Assert.Equal("usual", new CommandRoute(region, "usual").Delivered);
    }

    [Fact]
    public void A_test_region_needs_no_shard()
    {
        using var node = new ShardingSystem();
        var region = TestRegion.Start(node.Sys, "unsharded", _ => Props.Empty, Extractor);

        Assert.Equal(Overflowing, new CommandRoute(region, Overflowing).Delivered);
    }
}
