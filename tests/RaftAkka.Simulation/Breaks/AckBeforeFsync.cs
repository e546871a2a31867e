using RaftAkka.TestKit.Worlds;

namespace RaftAkka.Simulation.Breaks;

/// <summary>Every sync of a file reports success without syncing, so writes are acknowledged before they are on disk.</summary>
internal sealed class AckBeforeFsync : Breakage
{
    public override void Prepare(World world)
    {
        foreach (var server in world.Servers) server.Disk.Faults.IgnoresSyncs = true;
    }
}

/// <summary>A new file's name counts as durable although the directory was not synced.</summary>
internal sealed class NoDirectorySync : Breakage
{
    public override void Prepare(World world)
    {
        foreach (var server in world.Servers) server.Disk.Faults.IgnoresDirectorySyncs = true;
    }
}
