using RaftAkka.Settings;
using RaftAkka.TestKit.Disks;
using RaftAkka.TestKit.Worlds;

namespace RaftAkka.Simulation.Scenarios;

/// <summary>
/// Snapshots of every dozen entries, in chunks of a few hundred bytes, and a crash at every step of taking, sending and
/// installing one: between two chunks, before and after each sync, rename and compaction.
/// </summary>
public sealed class SnapshotCrashes
{
    private static readonly RaftNodeSettings Often = new WorldSettings().Node with
    {
        SegmentBytes = 4 * 1024,
        SnapshotEveryEntries = 12,
        SnapshotKeepEntries = 0,
        SnapshotsKept = 1,
    };

    [Theory, Numbers(1, 120)]
    public void A_crash_at_any_step_of_taking_a_snapshot_loses_nothing(int step)
    {
        var story = new Story(servers: 1, seed: (ulong)step, node: Often);
        var server = story.World[1];
        server.Start();
        string[] keys = [.. Enumerable.Range(0, 24).Select(put => $"k{put % 3}")];
        story.Puts("ann", keys[..8]);

        CrashAtStep(story, server, step);
        story.Puts("ann", keys[8..]);

        Assert.StartsWith("1.24", story.Gets("ann", keys[^1]), StringComparison.Ordinal);
        story.EndsWell();
    }

    [Fact]
    [Needs(Need.LongRun)]
    public void A_follower_that_crashes_during_an_installation_has_the_old_or_the_new_state()
    {
        var installed = 0;
        for (ulong step = 1; step <= 90; step++)
        {
            var (story, absent) = WithAFollowerFarBehind(seed: step);

            absent.Start();
            CrashAtStep(story, absent, (int)step);

            story.EndsWell();
            installed += story.World.Protocol.Installations;
        }

        Assert.True(installed >= 80, $"only {installed} snapshots were installed");
    }

    [Theory, Numbers(1, 60)]
    [Needs(Need.LongRun)]
    public void A_new_leader_finishes_the_installation_of_a_crashed_one(int step)
    {
        var (story, absent) = WithAFollowerFarBehind(seed: (ulong)step);

        absent.Start();
        CrashAtStep(story, story.Leader, step);

        story.EndsWell();
    }

    [Theory, Numbers(1, 60, Part = 20)]
    public void Every_server_starts_after_a_power_loss_during_an_installation(int seed)
    {
        var (story, absent) = WithAFollowerFarBehind((ulong)seed);

        absent.Start();
        story.RunFor(TimeSpan.FromMilliseconds(2 * seed));
        story.LosesAllPower("in a blackout");
        story.World.StartServers();

        story.EndsWell();
    }

    [Fact]
    public void A_link_that_loses_half_of_the_chunks_only_delays_an_installation()
    {
        var (story, absent) = WithAFollowerFarBehind(seed: 7);
        (story.World.Network.Faults.DropRate, story.World.Network.Faults.DuplicateRate) = (0.5, 0.2);
        story.World.Network.Faults.ReorderRate = 0.3;

        absent.Start();
        story.RunUntil(() => absent.Applied > 0, "the snapshot is there", 60 * Story.Second);

        story.World.Network.Faults.Heal();
        story.EndsWell();
    }

    // One of three servers was away while the others wrote, and compacted their logs.
    private static (Story Story, SimulatedServer Absent) WithAFollowerFarBehind(ulong seed)
    {
        var story = new Story(servers: 3, seed, node: Often);
        story.World.StartServers();
        var absent = story.Followers[0];
        absent.LosePower("for long");
        for (var put = 0; put < 30; put++) story.Puts("ann", $"k{put % 20}");
        Assert.True(story.World.Protocol.Compactions > 0);
        return (story, absent);
    }

    private static void CrashAtStep(Story story, SimulatedServer server, int step)
    {
        var mode = new Dice((ulong)step).Pick(Enum.GetValues<CrashMode>());
        (server.Disk.Faults.CrashMode, server.SnapshotDisk.Faults.CrashMode) = (mode, mode);
        server.Host!.CrashAtStep(step, at =>
        {
            server.LosePower($"at step '{at}'");
            story.World.Loop.Agenda.Plan(story.World.Loop.Now + TimeSpan.FromMilliseconds(100), null, server.Start);
        });
    }
}
