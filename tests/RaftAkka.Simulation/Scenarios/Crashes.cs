using RaftAkka.TestKit.Disks;
using RaftAkka.TestKit.Worlds;

namespace RaftAkka.Simulation.Scenarios;

public sealed class Crashes
{
    [Theory, Numbers(1, 40)]
    public void A_voter_that_crashes_at_any_step_of_granting_its_vote_votes_once(int step)
    {
        var story = Story.WithServers(3, seed: (ulong)step);
        var (leader, voter) = (story.Leader, story.Followers[0]);
        leader.Kill("for an election");
        voter.Host!.CrashAtStep(step, at => LosePowerAndReturn(story, voter, at));

        story.RunFor(2 * Story.Second);
        story.EndsWell();
    }

    [Theory, Numbers(1, 60)]
    public void A_power_loss_at_any_step_of_a_write_loses_no_acknowledged_write(int step)
    {
        var story = Story.WithServers(3, seed: (ulong)step);
        var leader = story.Leader;
        leader.Disk.Faults.CrashMode = step % 2 == 0 ? CrashMode.LoseUnsynced : CrashMode.TearUnsynced;
        leader.Host!.CrashAtStep(step, at => LosePowerAndReturn(story, leader, at));

        story.Puts("ann", "k", times: 5);

        Assert.Equal("1.5", story.Gets("bea", "k"));
        story.EndsWell();
    }

    [Fact]
    public void Every_acknowledged_write_survives_a_power_loss_of_all_servers()
    {
        var story = Story.WithServers(5);
        story.Puts("ann", "k", times: 20);

        story.LosesAllPower("in a blackout", CrashMode.LoseUnsynced);

        story.World.StartServers();
        Assert.StartsWith("1.20", story.Gets("ann", "k"), StringComparison.Ordinal);
        story.EndsWell();
    }

    [Fact]
    public void A_restarted_server_serves_within_two_seconds()
    {
        var story = Story.WithServers(3);
        story.Puts("ann", "k");
        var follower = story.Followers[0];

        follower.Kill("once");
        story.Puts("ann", "k");
        follower.Start();

        story.RunUntil(
            () => follower.Applied == story.World.Machines.CommandsApplied, "it has caught up", 2 * Story.Second);
        story.EndsWell();
    }

    [Fact]
    public void A_follower_that_was_down_for_long_catches_up_from_other_disks()
    {
        // Its entries have long left the leader's memory.
        var story = Story.WithServers(3);
        var absent = story.Followers[0];
        absent.LosePower("for long");
        story.Puts("ann", Enumerable.Range(0, 200).Select(put => $"k{put % 7}"));

        absent.Start();

        story.EndsWell();
    }

    [Fact]
    public void A_failed_sync_stops_the_node_and_acknowledges_nothing()
    {
        var story = Story.WithServers(3);
        var leader = story.Leader;
        leader.Disk.Faults.SyncErrorRate = 1;

        story.Puts("ann", "k");

        Assert.False(leader.IsUp);
        Assert.Contains("sync", leader.Failure!.Message, StringComparison.Ordinal);
        leader.Disk.Faults.Heal();
        leader.Disk.LosePower();
        story.EndsWell();
    }

    [Fact]
    public void A_full_disk_loses_no_acknowledged_write_and_the_node_recovers_by_itself()
    {
        var story = Story.WithServers(3);
        DisksAreFull(story, true);
        PutsWithoutWaiting(story, 400);
        story.RunFor(8 * Story.Second);
        Assert.All(story.World.Servers, server => Assert.True(server.IsUp && server.Disk.Counts.Full > 0));

        DisksAreFull(story, false);

        story.RunFor(3 * Story.Second);
        story.EndsWell();
    }

    [Fact]
    public void A_leader_with_a_hung_disk_transfers_leadership()
    {
        var story = Story.WithServers(3);
        var leader = story.Leader;
        leader.Disk.Faults.SlowedBy = TimeSpan.FromSeconds(9);

        story.Puts("ann", "k");
        story.RunFor(8 * Story.Second);
        story.Puts("ann", "k");

        Assert.NotEqual(leader, story.Leader);
        leader.Disk.Faults.SlowedBy = TimeSpan.Zero;
        story.RunFor(10 * Story.Second);   // An operation that has started keeps its delay.
        story.EndsWell();
    }

    [Fact]
    public void A_leader_with_a_slow_disk_keeps_leading()
    {
        var story = Story.WithServers(3);
        var (leader, elections) = (story.Leader, story.World.Protocol.Elections);
        leader.Disk.Faults.SlowedBy = TimeSpan.FromMilliseconds(200);

        story.Puts("ann", "k");
        story.RunFor(5 * Story.Second);

        Assert.Equal(elections, story.World.Protocol.Elections);
        story.EndsWell();
    }

    private static void LosePowerAndReturn(Story story, SimulatedServer server, string step)
    {
        server.LosePower($"at step '{step}'");
        story.World.Loop.Agenda.Plan(story.World.Loop.Now + TimeSpan.FromMilliseconds(200), null, server.Start);
    }

    private static void DisksAreFull(Story story, bool isFull)
    {
        foreach (var server in story.World.Servers) server.Disk.Faults.IsFull = isFull;
    }

    private static void PutsWithoutWaiting(Story story, int times)
    {
        for (; times > 0; times--) story.User("ann").Put("k");
    }
}
