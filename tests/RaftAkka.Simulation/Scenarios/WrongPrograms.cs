using RaftAkka.Snapshots;
using RaftAkka.TestKit.Disks;
using RaftAkka.TestKit.Worlds;

namespace RaftAkka.Simulation.Scenarios;

/// <summary>A server starts with another kind of state machine than its cluster has.</summary>
public sealed class WrongPrograms
{
    [Theory]
    [InlineData(1, 2), InlineData(1, 3), InlineData(2, 1), InlineData(2, 3), InlineData(3, 2)]
    public void A_single_server_refuses_the_wrong_program_and_then_takes_the_right_one(byte right, byte wrong)
    {
        var cluster = new HealingStory(servers: 1);
        var server = cluster.World[1];
        cluster.Runs(server, new StateKind(right));
        cluster.InUse().Story.LosesAllPower("before the mistake");

        IsRefused(cluster, server, new StateKind(wrong), recorded: new StateKind(right));

        cluster.Runs(server, new StateKind(right));
        cluster.Story.EndsWell();
    }

    [Fact]
    public void A_difference_only_warns_until_all_voters_agree()
    {
        var cluster = new HealingStory();
        cluster.Runs(cluster.World[3], StateKind.Journal);
        cluster.InUse();
        Assert.Matches("'journal'.*'store'", cluster.ProblemsOf(cluster.World[3]));
        AllHaveRecorded(cluster, StateKind.Unknown);

        cluster.Runs(cluster.World[3], StateKind.Store);

        AllHaveRecorded(cluster.InUse(), StateKind.Store);
        Assert.All(cluster.World.Servers, server => Assert.Empty(cluster.ProblemsOf(server)));
    }

    [Fact]
    public void A_wrapper_around_the_store_is_named_and_can_be_rolled_out_and_back()
    {
        var cluster = new HealingStory().InUse();

        foreach (var server in cluster.World.Servers)
        {
            cluster.Runs(server, StateKind.Application);
            Assert.Matches("'application'.*'store'", cluster.InUse().ProblemsOf(server));
        }

        foreach (var server in cluster.World.Servers) cluster.Runs(server, StateKind.Store);
        cluster.Story.EndsWell();
    }

    [Fact]
    public void An_empty_server_of_another_kind_stops_before_it_becomes_a_member()
    {
        var cluster = new HealingStory().InUse();
        var joiner = cluster.World.AddServer();

        IsRefused(cluster, joiner, StateKind.Journal, recorded: StateKind.Store);
        Assert.Equal("(s1 s2 s3)", cluster.InUse().Members);

        cluster.Runs(joiner, StateKind.Store);
        cluster.Story.EndsWell();
        AllHaveRecorded(cluster, StateKind.Store);
    }

    [Fact]
    public void Only_the_right_program_heals_a_damaged_log()
    {
        var cluster = new HealingStory().InUse();
        var server = cluster.Story.Followers[0];
        cluster.Damages(server);

        IsRefused(cluster, server, StateKind.Journal, recorded: StateKind.Store);
        Assert.Equal(("(s1 s2 s3)", 0), (cluster.InUse().Members, server.Repairs.SetAsides));

        cluster.Runs(server, StateKind.Store);
        cluster.AwaitsRepairOf(server);
        AllHaveRecorded(cluster, StateKind.Store);
    }

    [Fact]
    public void The_record_changes_on_one_server_after_the_other_as_the_refusal_says()
    {
        var cluster = new HealingStory().InUse();

        foreach (var server in cluster.World.Servers)
        {
            IsRefused(cluster, server, StateKind.Journal, recorded: StateKind.Store);
            Assert.Matches("delete any file kind-store, and create .* kind-journal", server.Failure!.Message);
            server.SnapshotDisk.Change("kind-store", null);
            server.SnapshotDisk.Change("kind-journal", new Inode());
            server.Start();
            cluster.InUse();
        }

        cluster.Story.EndsWell();
        AllHaveRecorded(cluster, StateKind.Journal);
    }

    [Fact]
    public void A_disk_that_was_full_gets_the_record_with_its_next_snapshot()
    {
        var cluster = new HealingStory(servers: 1);
        cluster.World[1].SnapshotDisk.Faults.IsFull = true;
        AllHaveRecorded(cluster.InUse(), StateKind.Unknown);

        cluster.World[1].SnapshotDisk.Faults.Heal();
        cluster.Story.Puts("ann", "a", times: 40);

        AllHaveRecorded(cluster.InUse(), StateKind.Store);
    }

    private static void IsRefused(
        HealingStory cluster, SimulatedServer server, StateKind kind, StateKind recorded)
    {
        server.IsDamaged = true;   // Otherwise the world takes every refusal for a violation.
        cluster.Runs(server, kind);
        cluster.Story.RunUntil(() => !server.IsUp, $"{server.Name} stops");

        Assert.Matches($"'{kind}'.*'{recorded}'", server.Failure!.Message);
        Assert.Equal(0, server.Applied);
    }

    private static void AllHaveRecorded(HealingStory cluster, StateKind kind) => Assert.All(
        cluster.World.Servers,
        server => Assert.Equal(kind, KindMarker.Find([.. server.SnapshotDisk.DurableFiles.Keys])));
}
