using RaftAkka.TestKit.Disks;

namespace RaftAkka.TestKit.Local;

/// <summary>The directories of a server, in memory. They outlive its runs.</summary>
internal sealed record ServerDisks(MemoryDisk Log, MemoryDisk Snapshots)
{
    public static ServerDisks Empty => new(new MemoryDisk(), new MemoryDisk { DeletesOpenFiles = true });

    /// <summary>The next run finds only the synced data of the killed one, whose later writes are lost.</summary>
    public ServerDisks AfterPowerLoss() => new(Log.AfterPowerLoss(), Snapshots.AfterPowerLoss());
}
