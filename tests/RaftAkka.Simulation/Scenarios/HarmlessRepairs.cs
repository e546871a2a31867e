using RaftAkka.Log;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Simulation.Workloads;
using RaftAkka.TestKit.Worlds;

namespace RaftAkka.Simulation.Scenarios;

/// <summary>A repair never lowers what the cluster can survive.</summary>
public sealed class HarmlessRepairs
{
    [Theory]
    [InlineData("flipped")]
    [InlineData("deleted")]
    [InlineData("unreadable")]
    public void A_leader_that_cannot_read_an_applied_entry_sends_a_snapshot_and_leads_on(string fault)
    {
        var cluster = WithLongLog();
        var (leader, follower) = (cluster.Story.Leader, cluster.Story.Followers[0]);
        if (fault == "flipped") FlipsFirstEntries(leader);
        if (fault == "deleted") leader.Disk.Change(SegmentHeader.NameOf(1), null);
        if (fault == "unreadable") leader.Disk.Faults.ReadErrorRate = 1;

        cluster.Damages(follower);

        cluster.Story.RunUntil(
            () => cluster.World.Protocol.Members.IsVoter(new ServerId($"{follower.Name}.gen2")),
            "the follower is repaired", within: 20 * Story.Second);
        cluster.Story.RunFor(3 * Story.Second);
        Assert.Same(leader, cluster.World.Leader);
        Assert.Empty(cluster.ProblemsOf(leader));
        leader.Disk.Faults.Heal();
        leader.Kill("to start from its files");
        cluster.Story.EndsWell();
        Assert.Equal(leader.Name, leader.Id.Value);
    }

    [Fact]
    public void A_read_that_fails_for_a_moment_costs_neither_the_leader_nor_a_segment()
    {
        var cluster = WithLongLog();
        var (leader, follower) = (cluster.Story.Leader, cluster.Story.Followers[0]);
        leader.Disk.Faults.ReadErrorRate = 1;
        cluster.Damages(follower);
        cluster.Story.RunFor(4 * Story.Second);

        leader.Disk.Faults.Heal();

        cluster.AwaitsRepairOf(follower);
        Assert.Same(leader, cluster.World.Leader);
        Assert.Contains(SegmentHeader.NameOf(1), leader.Disk.Files.Keys);
    }

    // The damaged segment also has entries that only this follower can commit.
    [Fact]
    public void The_follower_that_the_majority_needs_gets_a_snapshot_from_a_damaged_leader()
    {
        var cluster = new HealingStory(
            settings: node => node with { SnapshotEveryEntries = 10_000, SegmentBytes = 1024 * 1024 });
        var (story, leader) = (cluster.Story, cluster.Story.Leader);
        var (behind, other) = (story.Followers[0], story.Followers[1]);
        behind.Kill("for a while");
        story.Puts("ann", "a", times: 300);
        FlipsFirstEntries(leader);
        cluster.Holds = (to, message) => to == leader.Name && message is LogRead;
        behind.Start();
        other.Kill("for good");

        story.User("ann").Put("a");
        story.RunFor(Story.Second / 10);
        cluster.Deliver();

        story.RunUntil(() => !story.User("ann").IsWaiting, "ann hears of the put");
        story.Puts("ann", "a");
        Assert.Equal(leader.Name, leader.Id.Value);
    }

    [Fact]
    public void A_voter_whose_machine_has_a_new_address_is_named_until_its_removal()
    {
        var cluster = new HealingStory(discovers: true);
        HealingWorkload.Found(cluster.World, cluster.World[1]);
        var (world, dead) = (cluster.World, cluster.InUse().Story.Followers[0]);
        var command = $"'raftakka member remove {dead.Id}'";
        dead.Kill("for good");
        cluster.Story.RunFor(2 * Story.Second);

        var successor = world.AddServer();
        successor.Start();

        cluster.Story.RunUntil(() => world.Protocol.Members.IsVoter(successor.Id), "it votes");
        cluster.Story.RunFor(12 * Story.Second);
        Assert.Contains(command, cluster.ProblemsOf(world.Leader!), StringComparison.Ordinal);
        cluster.Asks<MembersChanged>(
            world.Leader!,
            new ChangeMembership(world.Cluster, world.Group, 1, [new MemberChange.Remove(dead.Id)]));
        cluster.Story.RunFor(Story.Second);
        Assert.DoesNotContain(command, cluster.ProblemsOf(world.Leader!), StringComparison.Ordinal);
    }

    // No snapshot yet, and the first entries have left the cache.
    private static HealingStory WithLongLog()
    {
        var cluster = new HealingStory(settings: node => node with { SnapshotEveryEntries = 10_000 });
        cluster.Story.Puts("ann", "a", times: 300);
        return cluster;
    }

    private static void FlipsFirstEntries(SimulatedServer server)
    {
        var segment = server.Disk.Files[SegmentHeader.NameOf(1)];
        for (var at = 1500; at < 1700; at++) segment.Flip(at, bits: 1);
    }
}
