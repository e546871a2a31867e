using Akka.Cluster;

namespace RaftAkka.Cluster.Tests.Formation;

public sealed class FormationTests
{
    private readonly FormationWorld _world = new();

    [Fact]
    public void Nodes_that_start_at_once_form_one_cluster()
    {
        var nodes = _world.Form(5);

        Assert.Equal(nodes, _world.Writers);
        Assert.Single(nodes.Select(node => node.Founder).Distinct());
    }

    [Fact]
    public void A_node_does_not_write_before_it_has_joined() =>
        Assert.Equal("This node has not joined its Akka cluster yet.", _world.Start().Membership.Obstacle);

    [Fact]
    public void A_new_cluster_waits_until_the_old_one_has_stopped_writing()
    {
        var old = _world.Form(2);
        Array.ForEach(old, node => node.IsCutOff = true);
        var next = _world.Start();

        _world.Pass(8);
        _world.Settle();
        Assert.Equal(old, _world.Writers);
        Assert.Null(next.Founder);

        _world.Pass(4);
        _world.Settle();
        Assert.Equal([next], _world.Writers);

        Array.ForEach(old, node => node.IsCutOff = false);
        _world.Settle();
        Assert.Equal([next], _world.Writers);
        Assert.All(old, node => Assert.True(node.IsDowned));
    }

    [Fact]
    public void A_member_whose_lease_has_expired_is_downed()
    {
        var nodes = _world.Form(3);
        nodes[0].IsCutOff = true;

        _world.Pass(12);
        _world.Settle();

        Assert.Equal(nodes[1..], _world.Writers);
        Assert.Equal(MemberStatus.Down, nodes[1].Members["n1"]);
    }

    [Fact]
    public void An_outage_of_the_store_stops_all_writes_and_downs_nobody()
    {
        var nodes = _world.Form(3);

        _world.HasMajority = false;
        _world.Pass(60);
        _world.Settle();
        Assert.Empty(_world.Writers);
        Assert.DoesNotContain(nodes, node => node.Membership.HasEnded);

        _world.HasMajority = true;
        _world.Settle();
        Assert.Equal(nodes, _world.Writers);
    }

    [Fact]
    public void Of_two_sides_that_have_downed_each_other_only_one_continues()
    {
        var nodes = _world.Form(2);
        nodes[0].Down("n2");
        nodes[1].Down("n1");

        _world.Settle();

        Assert.Equal([nodes[0]], _world.Writers);
        Assert.True(nodes[1].IsDowned);
        Assert.True(nodes[1].Membership.HasEnded);
    }

    [Fact]
    public void A_late_welcome_from_a_replaced_cluster_ends_the_node()
    {
        var (old, late) = (_world.Form(1)[0], _world.Start());
        late.Step();
        old.Step();
        late.Step();
        late.AskSeed();

        old.IsCutOff = true;
        _world.Pass(12);
        var next = _world.Start();
        next.Step();
        next.Step();
        late.TakeWelcome();
        _world.Settle();

        Assert.Equal(("n1", true), (late.Founder, late.IsDowned));
        Assert.Equal([next], _world.Writers);
    }

    // The original's members are in the copy's roster, and they neither answer nor renew there.
    [Fact]
    public void A_node_on_a_copied_store_never_dials_the_members_of_the_original()
    {
        var original = _world.Form(2);
        Array.ForEach(original, node => node.IsCutOff = true);
        var rehearsal = _world.Start();

        _world.Settle();
        _world.Pass(8);
        _world.Settle();
        _world.Pass(4);
        _world.Settle();

        Assert.Empty(rehearsal.Seeds);
        Assert.Equal(rehearsal.Name, rehearsal.Founder);
    }

    [Fact]
    public void No_order_of_events_lets_two_clusters_write() => Assert.All(Enumerable.Range(0, 40), RunSeed);

    private static void RunSeed(int seed)
    {
        var (world, random, depth) = (new FormationWorld(), new Random(seed), 0);
        world.Start();
        world.Meanwhile = () =>
        {
            if (depth < 3 && random.Next(3) == 0) Act();
        };
        for (var action = 0; action < 150; action++) Act();

        // Once the faults stop, a new node finds or begins the cluster.
        (world.Meanwhile, world.HasMajority) = (() => { }, true);
        world.Nodes.ForEach(node => node.IsCutOff = node.IsDowned);
        world.Settle();
        world.Nodes.ForEach(node => node.IsCutOff = node.IsDowned);
        world.Pass(12);
        world.Settle();
        world.Nodes.ForEach(node => node.IsCutOff = node.IsDowned);
        world.Pass(12);
        Assert.Contains(world.Form(1)[0], world.Writers);
        Assert.Single(world.Writers.Select(node => node.Founder).Distinct());

        void Act()
        {
            depth++;
            var node = world.Nodes[^random.Next(1, Math.Min(4, world.Nodes.Count) + 1)];
            switch (random.Next(30))
            {
                case 0: world.Start(); break;
                case 1: world.HasMajority = random.Next(3) > 0; break;
                case 2: node.Down(world.Nodes[random.Next(world.Nodes.Count)].Name); break;
                case < 6: node.IsCutOff = random.Next(2) == 0; break;
                case < 9: world.Pass(random.Next(13)); break;
                case < 12: node.AskSeed(); break;
                case < 14: node.TakeWelcome(); break;
                case < 16: node.Gossip(); break;
                default: node.Step(); break;
            }

            depth--;
            Assert.InRange(world.Writers.Select(writer => writer.Founder).Distinct().Count(), 0, 1);
        }
    }
}
