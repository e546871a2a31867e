using RaftAkka.Simulation.Breaks;
using RaftAkka.TestKit.Worlds;

namespace RaftAkka.Simulation.Scenarios;

public sealed class LaggingFollowers
{
    [Fact]
    public void A_stale_follower_commits_only_entries_that_the_message_proves()
    {
        var story = WithAStaleFollower(Breakage.None);

        story.RunUntil(() => story.World[3].Applied == story.World.Machines.CommandsApplied, "it catches up");

        Assert.StartsWith("1 1 6", story.LogOf(3), StringComparison.Ordinal);
        story.EndsWell();
    }

    [Fact]
    public void A_stale_follower_that_trusts_the_commit_index_is_caught()
    {
        var world = WithAStaleFollower(AllBreaks.Make("commit-unproven")).World;

        world.Run(Story.Second);

        Assert.Contains(world.Violations.Found, found => found.Promise == "state machine safety");
    }

    // Several snapshots are written while one is on its way, and the puts never pause.
    [Fact]
    public void A_follower_catches_up_although_snapshots_are_written_faster_than_it_receives_one()
    {
        var node = new WorldSettings().Node with { SnapshotEveryEntries = 2, SnapshotKeepEntries = 0, SnapshotsKept = 1 };
        var story = new Story(servers: 3, node: node);
        story.World.StartServers();
        var absent = story.Followers[0];
        absent.LosePower("for long");
        story.Puts("ann", Enumerable.Range(0, 400).Select(key => $"k{key}"));
        story.World.Network.Faults.DelayMin = story.World.Network.Faults.DelayMax = TimeSpan.FromMilliseconds(20);

        absent.Start();
        story.Puts("ann", "k", times: 50);

        Assert.Equal(1, story.World.Protocol.Installations);
        Assert.True(absent.Applied >= story.World.Machines.CommandsApplied - 5);
        story.EndsWell();
    }

    // Two servers commit entry 3 of term 6. The third has another one there, of term 3, and its first message is an empty
    // append after entry 2 with a commit index of at least 3: what they sent before was lost while it was down.
    private static Story WithAStaleFollower(Breakage breakage)
    {
        var story = new Story(servers: 3, breakage: breakage);
        story.GivesLog(1, term: 5, 1, 1);
        story.GivesLog(2, term: 5, 1, 1);
        story.GivesLog(3, term: 3, 1, 1, 3, 3, 3);

        story.Start(1, 2);
        story.Puts("ann", "k");
        Assert.True(story.World.Protocol.CommittedIndex >= new LogIndex(3));

        story.Start(3);
        return story;
    }
}
