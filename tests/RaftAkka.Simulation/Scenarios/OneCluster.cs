using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Simulation.Workloads;
using RaftAkka.TestKit.Worlds;

namespace RaftAkka.Simulation.Scenarios;

/// <summary>A cluster stays one when it has outgrown its settings, and when its servers move.</summary>
public sealed class OneCluster
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]   // Its raft.members list only itself, so it could found a twin without 'init'.
    public void The_first_server_of_a_grown_cluster_rejoins_after_the_loss_of_its_disk(bool discovers)
    {
        var cluster = GrownFromOneServer(discovers: discovers);

        HealingStory.Wipes(cluster.World[1]);

        cluster.AwaitsRepairOf(cluster.World[1]);
        cluster.Story.EndsWell();
    }

    [Fact]
    public void Without_replace_empty_a_lone_founder_waits_and_says_why()
    {
        var cluster = GrownFromOneServer(replacesEmpty: false, discovers: false);

        HealingStory.Wipes(cluster.World[1]);

        cluster.Story.RunFor(2 * Story.Second);
        cluster.Waits(cluster.World[1], "the cluster has a voter at its address");
    }

    [Fact]
    public void Init_at_the_empty_first_server_of_a_grown_cluster_founds_nothing()
    {
        var cluster = GrownFromOneServer(replacesEmpty: false);
        var (first, init) = (cluster.World[1], new InitCluster(cluster.World.Cluster, cluster.World.Group));
        cluster.Story.Isolate(first);
        HealingStory.Wipes(first);
        cluster.Story.RunFor(Story.Second / 4);
        Assert.Equal(InitOutcome.Waiting, cluster.Asks<InitAnswer>(first, init).Outcome);

        cluster.World.Network.MendAll();

        cluster.Waits(first, "the cluster has a voter at its address");
        Assert.DoesNotContain("init", cluster.ProblemsOf(first), StringComparison.Ordinal);
        Assert.Equal(InitOutcome.Refused, cluster.Asks<InitAnswer>(first, init).Outcome);
    }

    [Fact]
    public void A_repair_works_after_all_servers_have_got_each_others_addresses()
    {
        var cluster = new HealingStory(settings: node => node with { PrefersMembersAddresses = true });
        var world = cluster.InUse().World;
        MemberAddress[] swapped =
        [
            new(world[1].Id, World.AddressAt("s2")),
            new(world[2].Id, World.AddressAt("s3")),
            new(world[3].Id, World.AddressAt("s1")),
        ];
        Story.Kills(world.Servers, "to move");
        foreach (var member in swapped)
        {
            world[member.Server].Addresses = [member.Address];
            world[member.Server].Named = swapped;
        }

        world.StartServers();
        var damaged = cluster.InUse().Story.Followers[0];
        cluster.Damages(damaged);

        cluster.AwaitsRepairOf(damaged);
        Assert.Equal(
            swapped.Select(member => member.Address),
            world.Protocol.Members.Members.Select(member => member.Address));
        cluster.Story.EndsWell();
    }

    [Fact]
    public void Init_succeeds_although_the_connection_between_two_servers_delivers_nothing()
    {
        var cluster = new HealingStory(discovers: true);
        var world = cluster.World;
        world.Network.CutBothWays("s1", "s2");
        cluster.Reconnects = (server, address) =>
        {
            Assert.NotEqual("s3", server.Name);
            Assert.NotEqual(world.Discovered[2], address);
            world.Network.MendAll();
        };

        HealingWorkload.Found(world, world[1]);

        cluster.Story.RunUntil(() => world.Leader is not null, "a server leads", within: 20 * Story.Second);
    }

    [Fact]
    public void Damaged_data_of_another_cluster_is_not_replaced()
    {
        var cluster = new HealingStory().InUse();
        var server = cluster.Story.Followers[0];
        server.NotedFounding = new FoundingId(7);

        cluster.Damages(server);
        cluster.Waits(server, "Its data is of the cluster with the founding id 0000000000000007");

        server.NotedFounding = cluster.World.Protocol.Members.Founding;
        server.Kill("for its own volume");
        server.Start();
        cluster.AwaitsRepairOf(server);
    }

    // Discovery lists only the first server, which follows.
    private static HealingStory GrownFromOneServer(bool replacesEmpty = true, bool discovers = true)
    {
        var cluster = new HealingStory(
            servers: 1, settings: node => node with { ReplacesEmpty = replacesEmpty }, discovers: discovers);
        var (world, story) = (cluster.World, cluster.Story);
        if (discovers) HealingWorkload.Found(world, world[1]);
        cluster.InUse();
        world.AddServer().Start();
        world.AddServer().Start();
        story.RunUntil(() => cluster.Members == "(s1 s2 s3)", "all vote");
        world[1].Kill("so that another server leads");
        story.Puts("ann", "a");
        world[1].Start();
        return cluster.InUse();
    }
}
