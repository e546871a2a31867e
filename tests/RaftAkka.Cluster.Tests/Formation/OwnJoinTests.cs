namespace RaftAkka.Cluster.Tests.Formation;

public sealed class OwnJoinTests
{
    private const string Cure = "Remove your own Join, JoinSeedNodes or Cluster Bootstrap";

    private readonly FormationWorld _world = new();

    [Fact]
    public void A_node_that_joins_before_it_has_registered_ends_with_that_reason()
    {
        var node = _world.Start();

        node.JoinSelf();
        _world.Settle();

        Assert.True(node.IsDowned);
        Assert.Contains(Cure, node.Membership.Obstacle);
    }

    [Fact]
    public void A_node_that_begins_a_second_cluster_ends_with_that_reason()
    {
        _world.Form(1);
        var node = _world.Start();
        node.Step();

        node.JoinSelf();
        _world.Settle();

        Assert.Contains($"the store has another one. {Cure}", node.Membership.Obstacle);
    }

    [Fact]
    public void An_own_join_that_works_gets_one_warning()
    {
        var node = _world.Start();
        node.Step();

        node.JoinSelf();
        _world.Settle();

        Assert.Equal([node], _world.Writers);
        Assert.Contains(Cure, Assert.Single(node.Log.Lines));
    }

    [Fact]
    public void A_member_without_RaftAkka_is_downed_with_what_it_needs()
    {
        var backEnd = _world.Form(1)[0];
        var frontEnd = _world.Start();

        frontEnd.Join([backEnd.Name]);
        frontEnd.AskSeed();
        backEnd.Step();

        Assert.Contains("Every member needs WithRaftCluster", Assert.Single(backEnd.Log.Lines));
    }

    [Fact]
    public void An_expired_membership_is_named_on_both_sides()
    {
        var nodes = _world.Form(2);
        nodes[0].IsCutOff = true;

        _world.Run(12);
        nodes[0].IsCutOff = false;
        nodes[0].Step();

        Assert.Contains("membership has expired", Assert.Single(nodes[0].Log.Lines));
        Assert.Equal(["Downing n1: its membership has ended."], nodes[1].Log.Lines);
    }
}
