using RaftAkka.Log;
using RaftAkka.Simulation.Breaks;
using RaftAkka.TestKit.Faults;
using RaftAkka.TestKit.Worlds;

namespace RaftAkka.Simulation.Scenarios;

/// <summary>The last records of a log read as zeros.</summary>
public sealed class DamagedLogEnds
{
    [Fact]
    public void After_an_orderly_stop_the_damaged_server_does_not_start()
    {
        var (story, leader, damaged) = OnlyTheLeaderHasTheWrites(isOrderly: true);

        story.RunUntil(() => damaged.HasRefused, "the server refuses to start");

        Assert.Contains("At an orderly stop", damaged.Failure!.Message, StringComparison.Ordinal);
        leader.Start();
        Assert.Equal("1.5", story.Gets("bea", "k"));
    }

    [Fact]
    public void After_a_crash_the_election_waits_for_the_better_log_even_through_another_crash()
    {
        var (story, leader, damaged) = OnlyTheLeaderHasTheWrites(isOrderly: false);
        story.RunFor(3 * Story.Second);
        damaged.LosePower("again");
        damaged.Start();
        story.RunFor(3 * Story.Second);
        Assert.Null(story.World.Leader);

        leader.Start();

        Assert.Equal("1.5", story.Gets("bea", "k"));
        story.EndsWell();
        Assert.False(damaged.IsDoubtful);
    }

    [Theory]
    [InlineData("stop-leaves-no-proof", true, "durability")]
    [InlineData("cut-log-votes", false, "leader completeness")]
    public void The_known_bugs_lose_the_writes(string bug, bool isOrderly, string promise)
    {
        var (story, _, _) = OnlyTheLeaderHasTheWrites(isOrderly, AllBreaks.Make(bug));

        story.World.Run(3 * Story.Second);

        Assert.Equal(promise, story.World.Violations.Found[0].Promise);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(5)]
    public void A_power_cut_that_tears_every_log_ends_with_a_leader(int servers)
    {
        var story = new Story(servers);
        story.World.StartServers();
        story.Puts("ann", "k", times: 5);
        story.LosesAllPower("in a blackout");
        foreach (var server in story.World.Servers) Tear(server);

        story.World.StartServers();

        story.RunUntil(() => story.World.Servers.All(server => server.IsDoubtful), "every log is doubtful");
        Assert.Equal("1.5", story.Gets("bea", "k"));
        story.EndsWell();
        Assert.DoesNotContain(story.World.Servers, server => server.IsDoubtful);
    }

    [Fact]
    public void A_torn_follower_rejoins_without_an_election_and_can_then_replace_the_leader()
    {
        var story = Story.WithServers(3);
        var (leader, torn) = (story.Leader, story.Followers[0]);
        story.Puts("ann", "k");
        torn.LosePower("while it writes");
        Tear(torn);
        torn.Start();
        story.RunFor(Story.Second);
        Assert.Equal(1, story.World.Protocol.Elections);

        torn.LosePower("again");
        torn.Start();
        leader.Kill("for good");

        story.Puts("ann", "k");
    }

    [Fact]
    public void The_operator_ends_a_waiting_election_with_recover_and_keeps_the_control_file()
    {
        var story = Story.WithServers(3);
        story.Puts("ann", "k");
        var (gone, torn, sound) = (story.Leader, story.Followers[0], story.Followers[1]);
        story.LosesAllPower("while one writes");
        Tear(torn);
        Story.Starts([torn, sound]);
        story.RunFor(3 * Story.Second);
        Assert.Null(story.World.Leader);
        var control = torn.Disk.Files[ControlFile.Name];

        gone.IsDamaged = true;
        LogDamage.WatchElections(story.World);

        story.Puts("ann", "k");
        Assert.Same(control, torn.Disk.Files[ControlFile.Name]);
    }

    private static (Story Story, SimulatedServer Leader, SimulatedServer Damaged) OnlyTheLeaderHasTheWrites(
        bool isOrderly, Breakage? bug = null)
    {
        var story = Story.WithServers(3, breakage: bug);
        story.Puts("ann", "other");
        var (leader, damaged, behind) = (story.Leader, story.Followers[0], story.Followers[1]);
        behind.Kill("to fall behind");
        story.Puts("ann", "k", times: 4);
        if (isOrderly) damaged.Stop(() => { });
        story.RunFor(Story.Second / 10);
        story.LosesAllPower("before the damage");
        LogDamage.ZeroEnd(damaged, count: 4);
        Story.Starts([damaged, behind]);
        return (story, leader, damaged);
    }

    // One byte of a write that nobody has acknowledged.
    private static void Tear(SimulatedServer server)
    {
        var file = server.Disk.Files.Last(file => SegmentHeader.TryParseName(file.Key, out _)).Value;
        file.Flip(LogProofs.Records(file)[^1].End, 1);
    }
}
