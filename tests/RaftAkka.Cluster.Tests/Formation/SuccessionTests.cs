using Akka.Cluster;
using RaftAkka.Coordination.Store;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Cluster.Tests.Formation;

/// <summary>A restarted node and its predecessor.</summary>
public sealed class SuccessionTests
{
    private readonly FormationWorld _world = new();

    [Fact]
    public void A_restarted_node_takes_the_place_of_its_predecessor_at_once()
    {
        var nodes = _world.Form(3);
        nodes[0].IsCutOff = true;

        var next = _world.Start("place0");
        _world.Settle();

        Assert.Equal(MemberStatus.Down, nodes[1].Members[nodes[0].Name]);
        Assert.Equal((nodes[1].Founder, null), (next.Founder, next.Membership.Obstacle));
        Assert.Equal([nodes[0].Name], nodes[1].MarkedDead);
    }

    [Fact]
    public void A_node_whose_lease_has_only_expired_can_still_hear_that_it_is_down()
    {
        var nodes = _world.Form(3);
        nodes[0].IsCutOff = true;

        _world.Pass(12);
        _world.Settle();

        Assert.Equal(MemberStatus.Down, nodes[1].Members[nodes[0].Name]);
        Assert.Empty(nodes[1].MarkedDead);
    }

    [Fact]
    public void Restarted_nodes_begin_a_cluster_when_the_last_old_member_is_known_to_be_dead()
    {
        Array.ForEach(_world.Form(3), node => node.IsCutOff = true);

        List<ModelNode> next = [_world.Start("place0"), _world.Start("place1")];
        _world.Settle();
        Assert.All(next, node => Assert.Null(node.Founder));

        next.Add(_world.Start("place2"));
        _world.Settle();
        Assert.All(next, node => Assert.Null(node.Membership.Obstacle));
        Assert.Single(next.Select(node => node.Founder).Distinct());
    }

    [Theory, InlineData("place0", true), InlineData("another", false), InlineData(null, false)]
    public async Task Only_a_node_in_the_same_place_ends_the_leases(string? place, bool isFree)
    {
        var nodes = _world.Form(2);
        Assert.True(await nodes[0].Lease("job").Acquire());
        Assert.True(await nodes[0].Lease("resolver", LeaseUser.Resolver).Acquire());
        Assert.True(await nodes[1].Lease("other job").Acquire());
        nodes[0].IsCutOff = true;

        var next = _world.Start(place);
        Assert.True(await next.Lease("own job").Acquire());
        _world.Settle();

        Assert.Equal(isFree, await next.Lease("job").Acquire());
        Assert.Equal(isFree ? MemberStatus.Down : MemberStatus.Up, nodes[1].Members[nodes[0].Name]);
        Assert.False(await next.Lease("resolver").Acquire());
        Assert.False(await next.Lease("other job").Acquire());
        Assert.False(await nodes[1].Lease("own job").Acquire());
    }

    [Fact]
    public void Only_the_same_free_directory_at_the_same_address_is_the_same_place()
    {
        const string address = "192.0.2.1:4051";
        using var folder = new TempFolder();
        string? place;
        using (var first = DirectoryProof.TryTake(folder["data"], address))
        {
            place = first?.Place;
            Assert.Equal(OperatingSystem.IsLinux(), place is not null);
            Assert.Null(PlaceOf("data", address));
        }

        Assert.Equal(place, PlaceOf("data", address));
        if (place is null) return;

        Assert.NotEqual(place, PlaceOf("data", "192.0.2.2:4051"));
        Directory.Move(folder["data"], folder["original"]);
        Assert.NotEqual(place, PlaceOf("data", address));

        string? PlaceOf(string name, string at)
        {
            using var proof = DirectoryProof.TryTake(folder[name], at);
            return proof?.Place;
        }
    }
}
