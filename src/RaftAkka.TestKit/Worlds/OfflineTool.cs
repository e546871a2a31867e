using RaftAkka.Log;
using RaftAkka.Operations;
using RaftAkka.TestKit.Disks;
using RaftAkka.TestKit.Engine;

namespace RaftAkka.TestKit.Worlds;

/// <summary>Runs the code behind <c>raftakka recover</c> on the disks of a stopped server.</summary>
internal sealed class OfflineTool(World world, SimulatedDisk log, SimulatedDisk snapshots)
{
    private LogSettings Settings => new() { SegmentBytes = world.Settings.Node.SegmentBytes };

    private DateTimeOffset Now => SimulatedClock.Epoch + world.Loop.Now;

    /// <summary>Inspects copies, because an inspection needs disks that ignore its changes.</summary>
    public DataReport Inspect() => DataDirectory.Inspect(CopyOf(log), CopyOf(snapshots));

    /// <summary><c>recover</c>, with <c>--address</c> unless that is null.</summary>
    /// <returns>Whether the command has succeeded.</returns>
    public bool TryRecover(string? address) =>
        Try(disk => LostQuorum.Run(disk, LostQuorum.Plan(Inspect(), address, Now), Settings));

    /// <summary><c>recover --end-doubt</c>.</summary>
    /// <returns>Whether the command has succeeded.</returns>
    public bool TryEndDoubt() => Try(disk => DoubtfulLog.Run(disk, DoubtfulLog.Plan(Inspect()), Settings));

    private static MemoryDisk CopyOf(SimulatedDisk disk)
    {
        var copy = new MemoryDisk();
        foreach (var (name, file) in disk.Files) copy.Put(name, file.Cached.ToArray());
        return copy;
    }

    private bool Try(Action<IDisk> command)
    {
        var process = new Host(world.Loop, "recover");
        try
        {
            command(log.Mount(process));
            world.Events.Add("recover", $"has changed the {log.Location}");
            return true;
        }
        catch (Exception e) when (e is OperationRefusedException or DiskException or UnusableLogException)
        {
            world.Events.Add("recover", "fails:", e);
            return false;
        }
        finally
        {
            process.Kill();
        }
    }
}
