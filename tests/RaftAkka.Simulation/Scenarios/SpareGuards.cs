using RaftAkka.Protocol.Messages.Peers;

namespace RaftAkka.Simulation.Scenarios;

/// <summary>The stories of <see cref="HealingGuards"/> in which a spare must not take over yet.</summary>
internal static class SpareGuards
{
    private const string Unchanged = "(s1 s2 s3 s4~)";

    // The planted spare claims entries that it lacks.
    public static void HasCaughtUp(bool isPlanted)
    {
        var cluster = new HealingStory(
            settings: node => node with { Spares = ["s4"], SpareAfter = Story.Second }).InUse();
        var (world, spare, silent) = (cluster.World, cluster.World.AddServer(), cluster.Story.Followers[0]);
        spare.Start();
        cluster.Story.RunUntil(
            () => spare.Applied == world.Machines.CommandsApplied, "the spare has the state");
        spare.Disk.Faults.IsFull = spare.SnapshotDisk.Faults.IsFull = true;
        cluster.Holds = (to, message) =>
            to == spare.Name && message is AppendEntries { Entries.IsEmpty: false };
        cluster.Changes = message =>
            isPlanted && message is AppendRejected rejected && rejected.Header.Sender == spare.Id
            ? new AppendAccepted(rejected.Header, rejected.Rejected.Index, rejected.Round) { IsSpare = true }
            : message;
        cluster.Story.Puts("ann", "a");

        silent.Kill("for good");
        cluster.Story.RunFor(4 * Story.Second);

        Assert.Equal(Unchanged, cluster.Members);
    }

    public static void WaitsForTheSetTime(bool isPlanted)
    {
        var cluster = WithSpare(isPlanted);

        cluster.Story.Followers[0].Kill("for a while");
        cluster.Story.RunFor(4 * Story.Second);

        Assert.Equal(Unchanged, cluster.Members);
    }

    // All servers stand still, as on one suspended machine, and one of them wakes later than the others.
    public static void IgnoresOwnPause(bool isPlanted)
    {
        var cluster = WithSpare(isPlanted);
        var (servers, late) = (cluster.World.Servers.ToList(), cluster.Story.Followers[0]);
        servers.ForEach(server => server.Host!.Pause());
        cluster.Story.RunFor(10 * Story.Second);

        foreach (var server in servers.Except([late])) server.Host!.Resume();
        cluster.Story.RunFor(4 * Story.Second);

        Assert.Equal(Unchanged, cluster.Members);
    }

    public static void NewLeaderWaitsAgain(bool isPlanted)
    {
        var cluster = WithSpare(isPlanted);
        var leader = cluster.Story.Leader;
        cluster.Story.Followers[0].Kill("for a while");
        cluster.Story.RunFor(1.5 * Story.Second);

        leader.Kill("for a moment");
        leader.Start();
        cluster.Story.RunFor(4.5 * Story.Second);

        Assert.Equal(Unchanged, cluster.Members);
    }

    // A spare takes over after 5 s. The planted leader waits for 2 s.
    private static HealingStory WithSpare(bool isPlanted)
    {
        var cluster = new HealingStory(
            settings: node => node with { Spares = ["s4"], SpareAfter = (isPlanted ? 2 : 5) * Story.Second });
        cluster.InUse().World.AddServer().Start();
        cluster.Story.RunUntil(() => cluster.Members == Unchanged, "the spare joins");
        return cluster.InUse();
    }
}
