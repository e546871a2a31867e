using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Simulation.Workloads;
using RaftAkka.TestKit.Disks;

namespace RaftAkka.Simulation.Scenarios;

/// <summary>A cluster forms, and gets back to full strength, without an operator.</summary>
public sealed class Healing
{
    [Fact]
    public void Every_server_in_turn_rejoins_without_a_restart_of_its_process()
    {
        var cluster = new HealingStory().InUse();

        foreach (var generation in (int[])[2, 3])
            foreach (var server in cluster.World.Servers)
            {
                cluster.Damages(server);
                var process = server.Host;
                cluster.Story.Puts("ann", "a", times: 15);
                cluster.AwaitsRepairOf(server, generation);
                Assert.Same(process, server.Host);
            }

        Assert.Equal("(s1.gen3 s2.gen3 s3.gen3)", cluster.Members);
        cluster.Story.LosesAllPower("to start from the logs");
        cluster.Story.EndsWell();
    }

    [Fact]
    public void A_server_that_was_down_while_all_others_rejoined_finds_them()
    {
        var cluster = new HealingStory(servers: 5).InUse();
        var absent = cluster.Story.Followers[0];
        absent.Kill("for long");

        foreach (var server in cluster.World.Servers.Except([absent]))
        {
            cluster.Damages(server);
            cluster.AwaitsRepairOf(server);
        }

        cluster.Story.EndsWell();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_empty_server_replaces_its_predecessor_if_the_setting_is_on(bool discovers)
    {
        var cluster =
            new HealingStory(settings: node => node with { ReplacesEmpty = true }, discovers: discovers);
        HealingWorkload.Found(cluster.World, cluster.World[1]);
        var server = cluster.InUse().Story.Leader;

        foreach (var generation in (int[])[2, 3])
        {
            HealingStory.Wipes(server);
            cluster.AwaitsRepairOf(server, generation);
        }

        cluster.Story.EndsWell();
    }

    [Fact]
    public void A_server_on_an_older_copy_of_its_disk_rejoins()
    {
        var cluster = new HealingStory().InUse();
        var server = cluster.Story.Followers[0];
        var (log, snapshots) = (new DiskCopy(server.Disk), new DiskCopy(server.SnapshotDisk));
        var shadow = cluster.World.Protocol.CopyOf(server.Id);

        // The second time, the copy is from before the first repair.
        foreach (var generation in (int[])[2, 3])
        {
            cluster.InUse();
            server.IsDamaged = true;
            server.LosePower("to get its disk of before");
            log.PutBack(server.Disk);
            snapshots.PutBack(server.SnapshotDisk);
            cluster.World.Protocol.OnRolledBack(shadow);
            server.Start();
            cluster.AwaitsRepairOf(server, generation);
        }

        cluster.Story.EndsWell();
    }

    [Fact]
    public void A_power_loss_at_any_step_of_setting_data_aside_only_delays_the_repair()
    {
        for (var step = 1; step <= 46; step += 3)
        {
            var cluster = new HealingStory().InUse();
            var (world, server) = (cluster.World, cluster.Story.Followers[0]);
            cluster.Damages(server);
            cluster.Story.RunUntil(() => server.Repairs.SetAsides > 0, "it is admitted");

            server.Host!.CrashAtStep(step, _ => server.LosePower("in its repair"));
            cluster.Story.RunUntil(() => !server.IsUp, "it crashes");
            server.Start();

            cluster.Story.RunUntil(
                () => world.Protocol.Members.IsVoter(server.Id) && server.Id.Value != server.Name,
                "it votes");
            Assert.Equal($"{server.Name}.gen2", server.Id.Value);
            cluster.Story.EndsWell();
        }
    }

    [Fact]
    public void The_next_leader_promotes_the_replacement()
    {
        var cluster = new HealingStory().InUse();
        var (leader, server) = (cluster.Story.Leader, cluster.Story.Followers[0]);
        cluster.Holds = (to, message) => to == server.Name && message is AppendEntries;
        cluster.Damages(server);
        cluster.Story.RunUntil(() => server.Repairs.HasOldData, "it is admitted");

        leader.Kill("in the repair");
        cluster.Holds = (_, _) => false;
        leader.Start();

        cluster.AwaitsRepairOf(server);
    }

    [Fact]
    public void Without_a_sound_majority_no_file_changes()
    {
        var cluster = new HealingStory().InUse();
        var damaged = cluster.Story.Followers;
        foreach (var server in damaged) cluster.Damages(server);
        var before = damaged.Select(Files).ToArray();

        foreach (var server in damaged) cluster.Waits(server, "It waits for a leader");

        Assert.Equal(before, damaged.Select(Files));

        static string Files(TestKit.Worlds.SimulatedServer server) => string.Join(
            ' ', server.Disk.Files.Select(file => file.Key + Convert.ToHexString(file.Value.Durable)));
    }

    [Fact]
    public void A_failed_sync_and_a_full_disk_cost_no_identity()
    {
        var cluster = new HealingStory().InUse();
        var server = cluster.Story.Followers[0];

        server.Disk.Faults.SyncErrorRate = 1;
        cluster.InUse();
        Assert.NotNull(server.Failure);
        server.Disk.Faults.Heal();
        server.Disk.Faults.IsFull = true;
        server.Start();
        cluster.Story.Puts("ann", "a", times: 50, pause: Story.Second / 10);
        server.Disk.Faults.Heal();

        cluster.Story.EndsWell();
        Assert.Equal("(s1 s2 s3)", cluster.Members);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_new_server_joins_the_cluster_that_it_sees(bool discovers)
    {
        var cluster = new HealingStory(discovers: discovers);
        HealingWorkload.Found(cluster.World, cluster.World[1]);

        cluster.InUse().World.AddServer().Start();

        cluster.Story.RunUntil(() => cluster.Members == "(s1 s2 s3 s4)", "it votes");
        cluster.Story.EndsWell();
    }

    [Fact]
    public void A_client_stays_with_a_new_cluster_whose_first_entry_is_lost_in_a_power_cut()
    {
        var cluster = new HealingStory();
        var (story, world) = (cluster.Story, cluster.World);
        story.User("ann").Put("a");
        story.RunUntil(() => world.Protocol.LatestLeader is not null, "a leader sends the first entry");
        foreach (var server in world.Servers) server.Disk.Faults.SlowedBy = 2 * Story.Second;
        story.RunFor(Story.Second / 4);
        Assert.Equal(LogIndex.Zero, world.Protocol.CommittedIndex);

        foreach (var server in world.Servers) server.Disk.Faults.SlowedBy = TimeSpan.Zero;
        story.LosesAllPower("before the entry is durable", CrashMode.LoseUnsynced);

        world.StartServers();
        story.RunUntil(() => !story.User("ann").IsWaiting, "ann hears of the put");
        story.Puts("ann", "a");
        story.EndsWell();
    }

    [Fact]
    public void Init_waits_for_all_servers_and_founds_only_once()
    {
        var cluster = new HealingStory(discovers: true);
        var (world, init) = (cluster.World, new InitCluster(cluster.World.Cluster, cluster.World.Group));
        world[3].Kill("before it answers");
        cluster.Story.RunFor(3 * Story.Second);
        Assert.Equal(
            new InitAnswer(world[1].Id, InitOutcome.Waiting, $"no answer from {world.Discovered[2]}"),
            cluster.Asks<InitAnswer>(world[1], init));

        world[3].Start();
        HealingWorkload.Found(world, world[1]);
        cluster.InUse();
        HealingStory.Wipes(world[1]);
        HealingStory.Wipes(world[2]);
        cluster.Story.RunFor(3 * Story.Second);

        Assert.All(
            world.Servers,
            server => Assert.Equal(InitOutcome.Exists, cluster.Asks<InitAnswer>(server, init).Outcome));
    }

    [Fact]
    public void A_first_leader_that_dies_before_its_first_entry_arrives_is_elected_again()
    {
        var cluster = new HealingStory(discovers: true) { Holds = (_, message) => message is AppendEntries };
        HealingWorkload.Found(cluster.World, cluster.World[1]);
        var leader = cluster.Story.Leader;
        cluster.Story.RunFor(Story.Second / 10);
        leader.Kill("with the only copy of the members");
        leader.Start();
        cluster.Story.RunFor(3 * Story.Second);

        cluster.Holds = (_, _) => false;

        cluster.Story.EndsWell();
    }

    [Fact]
    public void A_lone_founder_with_old_data_founds_no_second_cluster()
    {
        var cluster = new HealingStory(servers: 1);
        var server = cluster.World[1];
        server.Kill("after it has set its data aside");
        server.Repairs.HasOldData = true;

        server.Start();
        cluster.Story.RunFor(3 * Story.Second);

        Assert.Null(cluster.World.Leader);
        Assert.True(server.Repairs.HasOldData);
    }

    [Fact]
    public void Init_is_refused_while_a_survivor_that_discovery_lacks_asks_for_votes()
    {
        var cluster = new HealingStory(discovers: true);
        var (world, init) = (cluster.World, new InitCluster(cluster.World.Cluster, cluster.World.Group));
        HealingWorkload.Found(world, world[1]);
        cluster.InUse().World.AddServer().Start();
        cluster.Story.RunUntil(() => cluster.Members == "(s1 s2 s3 s4)", "it votes");
        cluster.InUse();

        foreach (var number in (int[])[1, 2, 3]) HealingStory.Wipes(world[number]);
        cluster.Story.RunFor(3 * Story.Second);

        Assert.Equal(InitOutcome.Refused, cluster.Asks<InitAnswer>(world[1], init).Outcome);
    }

    [Fact]
    public void A_discovering_server_that_has_lost_its_snapshots_and_its_members_is_repaired()
    {
        var cluster = new HealingStory(discovers: true);
        HealingWorkload.Found(cluster.World, cluster.World[1]);
        cluster.Story.Puts("ann", "a", times: 130);
        var server = cluster.Story.Followers[0];
        server.LosePower("as its disk is damaged");
        server.IsStateDamaged = true;
        server.SnapshotDisk.Wipe();
        server.Disk.Change(RaftAkka.Log.ControlFile.Name, null);

        cluster.Story.EndsWell();

        Assert.Equal("(s1 s2 s3)", cluster.Members);
    }

    [Fact]
    public void An_empty_server_that_an_operator_removes_stays_out()
    {
        var cluster = new HealingStory(discovers: true);
        HealingWorkload.Found(cluster.World, cluster.World[1]);
        var (world, server) = (cluster.World, cluster.InUse().Story.Followers[0]);
        HealingStory.Wipes(server);
        cluster.Waits(server, "If the volume is not mounted");
        Assert.Contains("0 more failures", cluster.ProblemsOf(world.Leader!), StringComparison.Ordinal);

        cluster.Asks<MembersChanged>(
            world.Leader!,
            new ChangeMembership(world.Cluster, world.Group, 1, [new MemberChange.Remove(server.Id)]));

        cluster.Waits(server, "The cluster has no place for it");
    }

    [Fact]
    public void A_spare_takes_over_after_the_set_time_and_the_cluster_never_shrinks()
    {
        var cluster =
            new HealingStory(settings: node => node with { Spares = ["s4"], SpareAfter = 5 * Story.Second });
        var (first, story) = (cluster.InUse().Story.Followers[0], cluster.Story);
        cluster.World.AddServer().Start();
        story.RunUntil(() => cluster.Members == "(s1 s2 s3 s4~)", "the spare joins");

        first.Kill("for good");
        story.RunFor(4 * Story.Second);
        Assert.Equal("(s1 s2 s3 s4~)", cluster.Members);
        story.RunFor(2 * Story.Second);
        var after = cluster.Members;
        Assert.Equal("(s1 s2 s3 s4)".Replace($"{first.Name} ", "", StringComparison.Ordinal), after);

        cluster.World[4].Kill("for good, too");
        story.RunFor(12 * Story.Second);
        Assert.Equal(after, cluster.Members);
    }
}
