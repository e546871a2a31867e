using RaftAkka.Cluster.Tests.Formation;
using RaftAkka.Coordination.Store;

namespace RaftAkka.Cluster.Tests.HandOver;

public sealed class ShardLeaseTests
{
    private readonly FormationWorld _world = new();

    [Fact]
    public async Task A_shard_does_not_wait_for_its_release()
    {
        var node = _world.Start();
        var (shard, other) = (node.Lease("shard", LeaseUser.Shard), node.Lease("job"));
        Assert.True(await shard.Acquire() && await other.Acquire());

        node.IsCutOff = true;

        Assert.True(shard.Release().IsCompletedSuccessfully);
        Assert.False(shard.CheckLease());
        Assert.False(other.Release().IsCompleted);
    }

    [Fact]
    public async Task A_node_that_stops_finishes_the_releases_of_its_shards()
    {
        var node = _world.Start();
        var shard = node.Lease("shard", LeaseUser.Shard);
        Assert.True(await shard.Acquire());
        node.IsCutOff = true;
        await shard.Release();

        var stopped = node.Leases.DisposeAsync().AsTask();
        Assert.False(stopped.IsCompleted);
        node.IsCutOff = false;
        _world.Clock.Advance(TimeSpan.FromMilliseconds(100));
        await stopped;

        Assert.True(await _world.Start().Lease("shard").Acquire());
    }

    [Fact]
    public async Task A_shard_gets_a_lease_that_is_released_a_moment_later()
    {
        var old = _world.Start().Lease("shard", LeaseUser.Shard);
        Assert.True(await old.Acquire());

        var acquired = _world.Start().Lease("shard", LeaseUser.Shard).Acquire();
        Assert.False(acquired.IsCompleted);
        await old.Release();
        _world.Clock.Advance(TimeSpan.FromMilliseconds(10));

        Assert.True(await acquired);
    }
}
