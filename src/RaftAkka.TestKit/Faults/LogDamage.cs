using RaftAkka.Log;
using RaftAkka.Server.Messages;
using RaftAkka.Telemetry;
using RaftAkka.TestKit.Worlds;

namespace RaftAkka.TestKit.Faults;

/// <summary>Damage to the end of a log, and what an operator does if an election waits in vain.</summary>
internal static class LogDamage
{
    /// <summary>
    /// Zeroes the last records of a machine that is off. After an orderly stop they leave no trace. After a
    /// crash the length of the first one remains, because no log can miss a write that has left nothing.
    /// </summary>
    public static void ZeroEnd(SimulatedServer server, int count)
    {
        var file = server.Disk.Files.LastOrDefault(file => SegmentHeader.TryParseName(file.Key, out _)).Value;
        if (file is null || LogProofs.Records(file).TakeLast(count).ToList() is not [var first, ..])
            return;

        var from = first.Start + (server.HasStoppedInOrder ? 0 : sizeof(int));
        for (var offset = from; offset < file.Length; offset++) file.Flip(offset, file.Durable[offset]);
        server.IsDamaged = true;
    }

    /// <summary>
    /// A damaged server may never vote again. Then the operator takes the way out that the status names, but
    /// only on servers whose logs have lost nothing. Without damage, the cluster gets no help, and one that
    /// heals gets none while a majority is sound.
    /// </summary>
    public static void WatchElections(World world)
    {
        world.Loop.Agenda.Plan(world.Loop.Now + TimeSpan.FromSeconds(1), null, () => WatchElections(world));
        var members = world.Protocol.Members.Servers.Select(member => world[member.Id]);
        if (!world.Servers.Concat(members).Any(server => server.IsDamaged)) return;

        foreach (var server in world.Servers)
            server.Ask(new AskProblems(), problems => FollowAdvice(world, (Problem[])problems));
    }

    private static void FollowAdvice(World world, Problem[] problems)
    {
        if (!problems.Any(one => one.Code == ProblemCode.ElectionWaits)) return;
        if (world.Settings.Node.Heals && world.Protocol.Members.HasMajority(
            voter => world[voter] is { IsDamaged: false, IsDoubtful: false, IsGone: false })) return;

        foreach (var server in world.Servers.Where(server => server.IsDoubtful && !server.IsDamaged))
        {
            server.Kill("to end its doubt");

            // After a failure the election still waits, and the advice comes again.
            new OfflineTool(world, server.Disk, server.SnapshotDisk).TryEndDoubt();
            server.Start();
        }
    }
}
