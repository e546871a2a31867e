namespace RaftAkka.Simulation.Scenarios;

/// <summary>The <c>raft.members</c> of a server list only that server.</summary>
public sealed class LoneFounders
{
    [Fact]
    public void The_first_server_of_a_grown_cluster_founds_no_twin_after_the_loss_of_its_disk()
    {
        var cluster = GrownFromOneServer(replacesEmpty: true);

        HealingStory.Wipes(cluster.World[1]);

        cluster.AwaitsRepairOf(cluster.World[1]);
        cluster.Story.EndsWell();
    }

    [Fact]
    public void Without_replace_empty_it_waits_and_says_why()
    {
        var cluster = GrownFromOneServer(replacesEmpty: false);

        HealingStory.Wipes(cluster.World[1]);

        cluster.Story.RunFor(2 * Story.Second);
        cluster.Waits(cluster.World[1], "the cluster has a voter at its address");
    }

    private static HealingStory GrownFromOneServer(bool replacesEmpty)
    {
        var cluster = new HealingStory(
            servers: 1, settings: node => node with { ReplacesEmpty = replacesEmpty });
        var (world, story) = (cluster.InUse().World, cluster.Story);
        world.AddServer().Start();
        world.AddServer().Start();
        story.RunUntil(() => cluster.Members == "(s1 s2 s3)", "all vote");
        world[1].Kill("so that another server leads");
        story.Puts("ann", "a");
        world[1].Start();
        return cluster.InUse();
    }
}
