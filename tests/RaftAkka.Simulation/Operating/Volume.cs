using RaftAkka.Log;
using RaftAkka.TestKit.Disks;
using RaftAkka.TestKit.Engine;
using RaftAkka.TestKit.Worlds;

namespace RaftAkka.Simulation.Operating;

/// <summary>A data directory, which can be copied, and mounted on any machine.</summary>
internal sealed class Volume
{
    private readonly DataCenter _center;

    public Volume(DataCenter center)
    {
        (_center, Name) = (center, center.NewName("volume"));
        Log = new SimulatedDisk($"log on {Name}", center.Dice.Fork($"log {Name}"));
        Snapshots = new SimulatedDisk($"snapshots on {Name}", center.Dice.Fork($"snapshots {Name}"));
    }

    public string Name { get; }

    public SimulatedDisk Log { get; }

    public SimulatedDisk Snapshots { get; }

    /// <summary>
    /// The founding id that is noted beside the log; none until the log is that of a cluster.
    /// </summary>
    public FoundingId Founding { get; set; }

    /// <summary>The id of the log that a server has last opened here.</summary>
    public DiskId Disk { get; set; }

    /// <summary>Whether the log is damaged or an old copy, so that a repair may replace it.</summary>
    public bool IsUnsound { get; set; }

    public bool HasOldData { get; private set; }

    public OfflineTool Tool => new(_center.World, Log, Snapshots);

    private DiskId? Reserved { get; set; }

    /// <summary>A snapshot of the volume, as a power loss would leave it.</summary>
    public Volume Copy()
    {
        var copy = new Volume(_center)
        {
            Founding = Founding,
            Disk = Disk,
            IsUnsound = IsUnsound,
            HasOldData = HasOldData,
            Reserved = Reserved,
        };
        new DiskCopy(Log).PutBack(copy.Log);
        new DiskCopy(Snapshots).PutBack(copy.Snapshots);
        return copy;
    }

    /// <summary>Flips a bit that a later record proves to be durable.</summary>
    /// <returns>Whether the log has such a bit.</returns>
    public bool TryDamage()
    {
        var files = Log.DurableFiles.Values.Where(file => LogProofs.ProvenBytes(file) > SegmentHeader.Bytes);
        if (files.ToArray() is not [_, ..] proven) return false;

        var file = _center.Dice.Pick(proven);
        file.Flip(_center.Dice.Between(SegmentHeader.Bytes, (int)LogProofs.ProvenBytes(file) - 1), bits: 1);
        return IsUnsound = true;
    }

    /// <summary>
    /// Leaves the first bytes of a record at the end of the log, as an interrupted write does.
    /// </summary>
    public void Tear()
    {
        var file = Log.Files.Last(named => SegmentHeader.TryParseName(named.Key, out _)).Value;
        file.Write(LogProofs.Records(file) is [.., var last] ? last.End : SegmentHeader.Bytes, [40, 0, 0, 0]);
        file.Sync();
    }

    public void LosePower()
    {
        Log.LosePower();
        Snapshots.LosePower();
    }

    public IOldData OldDataFor(Host host) => new OldData(this, host);

    private sealed class OldData(Volume volume, Host host) : IOldData
    {
        public string? Find() => volume.HasOldData ? $"old data on {volume.Name}" : null;

        public DiskId? FindReserved() => volume.Reserved;

        public void Reserve(DiskId disk) => volume.Reserved = disk;

        public void EndReservation() => volume.Reserved = null;

        public void Take(IReadOnlyList<string> logFiles, string label)
        {
            var (log, snapshots) = (volume.Log.Mount(host), volume.Snapshots.Mount(host));
            volume.HasOldData = true;
            foreach (var name in snapshots.List()) snapshots.Delete(name);
            snapshots.SyncDirectory();
            foreach (var name in logFiles) log.Delete(name);
            log.SyncDirectory();
        }

        public void Delete(Action<Exception> failed) =>
            (volume.HasOldData, volume.IsUnsound) = (false, false);
    }
}
