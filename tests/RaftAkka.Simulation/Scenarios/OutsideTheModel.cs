using Akka.Event;
using RaftAkka.TestKit.Disks;
using RaftAkka.TestKit.Faults;
using RaftAkka.Testing.Judging;

namespace RaftAkka.Simulation.Scenarios;

/// <summary>Faults that no protocol promises to survive, but that operators and machines cause.</summary>
public sealed class OutsideTheModel
{
    [Fact]
    public void A_rolled_back_disk_breaks_no_promise()
    {
        var story = Story.WithServers(3);
        story.Puts("ann", "k");
        var victim = story.Followers[0];
        story.RunUntil(() => victim.Applied == story.World.Machines.CommandsApplied, "it has what the others have");
        var (log, snapshots) = (new DiskCopy(victim.Disk), new DiskCopy(victim.SnapshotDisk));
        var before = story.World.Protocol.CopyOf(victim.Id);
        story.Puts("ann", "k", times: 20);
        story.RunUntil(() => story.World.Protocol.OutlivesRollback(before), "the others have enough without it");

        victim.IsDamaged = true;
        victim.LosePower("to get its disk of before");
        log.PutBack(victim.Disk);
        snapshots.PutBack(victim.SnapshotDisk);
        story.World.Protocol.OnRolledBack(before);
        victim.Start();

        story.RunFor(2 * Story.Second);
        story.Puts("bea", "k");
        story.Gets("ann", "k");
    }

    [Fact]
    public void A_client_of_the_old_cluster_can_use_a_new_cluster_at_its_addresses()
    {
        var story = Story.WithServers(3);
        story.Puts("ann", "k");
        var ann = story.User("ann");
        ann.Timeout = 10 * Story.Second;

        story.World.TearDown();
        ann.Put("k");   // Waits for a cluster that has never heard of its session.
        story.RunFor(4 * Story.Second);
        story.World.SetUpAnew();
        story.World.StartServers();
        story.RunUntil(() => !ann.IsWaiting, "ann hears of the put", within: 20 * Story.Second);

        Assert.NotEqual(Outcome.Known, ann.LastOutcome);
        story.Puts("ann", "k");
        Assert.All(story.History.Epochs, operations =>
            Assert.True(Judge.Check(operations, Budget.Steps(10_000)).IsLinearizable));
    }

    [Fact]
    public void Time_that_passes_between_two_clock_reads_breaks_no_promise()
    {
        var story = new Story(3);
        foreach (var server in story.World.Servers) server.LateLookRate = 0.2;
        story.World.StartServers();
        story.Puts("ann", "k", times: 20);

        Assert.True(story.World.Servers.Sum(server => server.LateLooks) > 20, "nobody looked late");
        story.EndsWell();
    }

    [Fact]
    public void Forged_messages_of_members_change_nothing()
    {
        var story = Story.WithServers(3);
        var nemesis = Suffers(story, new FaultPlan { StrangerEvery = Story.Second / 500 });

        story.Puts("ann", "k", times: 20);
        story.RunFor(5 * Story.Second);

        Assert.True(nemesis.Stranger!.Forged > 1000, "the stranger sent too little");
        Assert.Equal(1, story.World.Protocol.Elections);
        story.EndsWell();
    }

    [Fact]
    public void Invalid_messages_of_a_buggy_member_are_dropped_with_few_warnings()
    {
        var story = Story.WithServers(3);
        var warnings = new List<string>();
        foreach (var server in story.World.Servers)
            server.Host!.Listen(news => warnings.Add($"{((Warning)news).Message}"), typeof(Warning));
        var nemesis = Suffers(story, new FaultPlan { BuggyMemberEvery = Story.Second / 200 });

        story.Puts("ann", "k", times: 20);
        story.RunFor(10 * Story.Second);

        Assert.True(nemesis.Buggy!.Sent > 300, "the member sent too little");
        Assert.Equal(1, story.World.Protocol.Elections);

        // For each type of message one from each of two others, at each of three servers.
        Assert.InRange(warnings.Count, 1, 3 * 2 * PeerForgeries.Types.Count);
        Assert.All(warnings, warning => Assert.Matches(
            @"dropped an impossible message \(\w+\) from s\d at|It came from s\d\.", warning));
        story.EndsWell();
    }

    // Seed 728207: the simulator itself kept the new cluster from its bootstrap.
    [Fact]
    public void A_removed_server_that_returns_in_a_new_cluster_is_healed_too()
    {
        var story = Story.WithServers(3);
        story.Puts("ann", "k");
        var removed = story.Followers[0];
        removed.Disk.Faults.IsFull = true;
        removed.TakeAway();
        var nemesis = Suffers(story, new FaultPlan { SetsUpAnewAfter = TimeSpan.FromMilliseconds(1) });
        story.RunUntil(() => story.World.IsTornDown, "the cluster is torn down");

        nemesis.Heal();

        story.RunUntil(() => !story.World.IsTornDown && story.World.Leader is not null, "the new cluster has a leader");
    }

    private static Nemesis Suffers(Story story, FaultPlan plan)
    {
        var nemesis = new Nemesis(story.World, plan);
        nemesis.Begin();
        return nemesis;
    }
}
