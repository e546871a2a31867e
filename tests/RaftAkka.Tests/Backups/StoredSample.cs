using RaftAkka.Log;
using RaftAkka.Snapshots;
using RaftAkka.TestKit.Disks;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Tests.Backups;

/// <summary>A store in memory with one snapshot.</summary>
internal sealed record StoredSample(MemoryDisk Disk, SnapshotStore Store, StoredSnapshot Snapshot)
{
    public string FileName => SnapshotFileNames.Of(Snapshot.Last);

    public byte[] Bytes => Disk.Bytes(FileName);

    public static StoredSample Of(EntryId last, int stateBytes)
    {
        var backups = new SampleBackups(new MemoryTarget()) { State = new byte[stateBytes] };
        var disk = new MemoryDisk();
        disk.Put(SnapshotFileNames.Of(last), backups.SnapshotAt(last));

        var store = new SnapshotStore(() => disk);
        var snapshot = store.Open(new LogIdentity(SampleBackups.Cluster, SampleTarget.Group, new("n1")));
        return new StoredSample(disk, store, snapshot!);
    }
}
