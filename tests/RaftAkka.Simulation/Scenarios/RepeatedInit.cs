using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Simulation.Workloads;

namespace RaftAkka.Simulation.Scenarios;

/// <summary>A story that the exhaustive search has found, on real servers.</summary>
public sealed class RepeatedInit
{
    [Fact]
    public void Late_votes_for_an_earlier_list_found_no_cluster_with_a_later_one()
    {
        var cluster = new HealingStory(discovers: true);
        var (world, story) = (cluster.World, cluster.Story);
        var init = new InitCluster(world.Cluster, world.Group);

        // The first init leaves s3 out, and the deciding vote is late.
        cluster.Changes = message => message is JoinAnswer answer && answer.Header.Sender == world[3].Id
            ? answer with { IsSpare = true }
            : message;
        cluster.Holds = (_, message) =>
            message is VoteReply { Granted: true } || (cluster.HeldCount > 0 && message is PreVoteReply);
        story.RunFor(3 * Story.Second);
        Assert.Equal("its members are (s1 s2)", cluster.Asks<InitAnswer>(world[1], init).Facts);
        story.RunUntil(() => cluster.HeldCount > 0, "a vote is on its way");

        cluster.Changes = message => message;
        story.RunFor(3 * Story.Second);
        Assert.Equal("its members are (s1 s2 s3)", cluster.Asks<InitAnswer>(world[1], init).Facts);
        story.RunFor(3 * Story.Second);

        world[3].Kill("before it has voted");
        cluster.Deliver();
        story.RunFor(3 * Story.Second);
        Assert.Null(world.Leader);

        world[3].Start();
        HealingWorkload.Found(world, world[1]);
        Assert.Equal("(s1 s2 s3)", cluster.InUse().Members);
    }
}
