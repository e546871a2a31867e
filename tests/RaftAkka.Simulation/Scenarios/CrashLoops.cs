using RaftAkka.TestKit.Worlds;

namespace RaftAkka.Simulation.Scenarios;

/// <summary>However often a repair fails, it uses up one generation.</summary>
public sealed class CrashLoops
{
    [Fact]
    public void A_server_with_a_full_disk_asks_for_no_identity_until_it_has_room()
    {
        var cluster = new HealingStory().InUse();
        var server = cluster.Story.Followers[0];
        server.Disk.Faults.IsFull = true;

        cluster.Damages(server);
        cluster.Waits(server, "cannot start a new log");

        server.Disk.Faults.Heal();
        cluster.AwaitsRepairOf(server, generation: 2);
        cluster.Story.EndsWell();
    }

    [Fact]
    public void A_server_that_is_killed_after_each_admission_keeps_the_first()
    {
        var cluster = new HealingStory().InUse();
        var server = cluster.Story.Followers[0];
        cluster.Damages(server);

        KillAfterAdmission(cluster, server);
        KillAfterAdmission(cluster, server);
        KillAfterAdmission(cluster, server);

        cluster.AwaitsRepairOf(server, generation: 2);
        cluster.Story.EndsWell();
    }

    [Fact]
    public void A_reserved_id_that_a_voter_has_used_gets_no_second_log()
    {
        var cluster = new HealingStory().InUse();
        var server = cluster.Story.Followers[0];
        cluster.Damages(server);
        cluster.AwaitsRepairOf(server, generation: 2);
        Assert.Null(server.Repairs.ReservedDisk);

        server.Repairs.ReservedDisk = server.Repairs.Disk;   // As in a copy from before the admission.
        cluster.Damages(server);

        cluster.AwaitsRepairOf(server, generation: 3);
        cluster.Story.EndsWell();
    }

    private static void KillAfterAdmission(HealingStory cluster, SimulatedServer server)
    {
        var before = server.Repairs.SetAsides;
        cluster.Story.RunUntil(() => server.Repairs.SetAsides > before, "it is admitted");
        server.Host!.CrashAtStep(1, _ => server.Kill("before its new log"));
        cluster.Story.RunUntil(() => !server.IsUp, "it crashes");
        server.Start();
    }
}
