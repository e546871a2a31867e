using RaftAkka.Log;
using RaftAkka.Sessions;
using RaftAkka.Snapshots;
using RaftAkka.TestKit.Chance;
using RaftAkka.TestKit.Checks;
using RaftAkka.TestKit.Disks;
using RaftAkka.TestKit.Engine;

namespace RaftAkka.TestKit.Worlds;

/// <summary>
/// Second processes with a server's identity, on disks of their own, which no check watches.
/// </summary>
internal static class Twins
{
    public static RaftNodeParts TwinParts(
        this World world, SimulatedServer server, Host host, SimulatedDisk log, SimulatedDisk snapshots,
        Dice dice)
    {
        var settings = world.SettingsOf(server.Id);
        return new RaftNodeParts
        {
            Log = DurableLog.Props(
                () => log.Mount(host),
                new() { SegmentBytes = settings.SegmentBytes, TailBytesMax = settings.CacheBytesMax }),
            Snapshots = () => new SnapshotStore(() => snapshots.Mount(host)),
            Engine = _ => new SimulatedEngine(snapshots.Mount(host)),
            Machine = () => new CheckedMachine(
                new MachineChecks(new Violations(world.Events)), server.Id,
                new CorruptibleMachine(world.Machine.Create(world, server.Id)), _ => { }),
            Executor = new SimulatedExecutor(host),
            Peers = _ => new SimulatedPeers(world, server, host) { IsWatched = false },
            Sessions = ClientSessions.Props,
            Founding = world.Founding,
            Incarnation = (long)dice.Below(int.MaxValue) << 20,
            Random = new Random(dice.Below(int.MaxValue)),
        };
    }
}
