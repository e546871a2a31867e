using RaftAkka.Machine;
using RaftAkka.Operations;
using RaftAkka.Server.Messages;
using RaftAkka.Snapshots;
using RaftAkka.TestKit.Disks;
using RaftAkka.Tests.Snapshots;

namespace RaftAkka.Tests.Sessions;

public sealed class CheckpointBackupTests : StreamRig
{
    [Fact]
    public void The_backup_of_a_checkpoint_is_a_file_with_every_key()
    {
        var (disk, client, value) = (new MemoryDisk(), CreateTestProbe(), SnapshotRig.Pattern(5000, 1));
        using var store = OpenStore(disk);
        StartStreams(store).Tell(new StartBackup(client.Ref, "", Sam.Ref), Sam);
        Sam.Reply(new QueriesAnswered(Sam.ExpectMsg<ValidatedQueries>().Request.Batch, []));
        Sam.ExpectMsg<RequestBackupSnapshot>();

        Sam.Reply(new BackupSnapshot(CheckpointOf(store, disk, value)));

        var opened = client.ExpectMsg<BackupOpened>();
        var (sender, bytes) = (client.LastSender, new List<byte>());
        while (bytes.Count < opened.Bytes)
        {
            sender.Tell(new ContinueBackup(bytes.Count), client.Ref);
            do bytes.AddRange(client.ExpectMsg<BackupChunk>().Chunk.Span);
            while (client.HasMessages);
        }

        disk.Put("backup", [.. bytes]);
        using var backup = Backup.Open(disk, "backup").Read();
        using var pairs = StatePairs.Read(backup.Open(SnapshotSection.Machine));
        Assert.Equal(opened.Checksum, backup.Snapshot.Checksum);
        Assert.True(pairs.MoveNext());
        Assert.Equal(value, pairs.Value.ToArray());
        Assert.False(pairs.MoveNext());
    }

    private static StoredSnapshot CheckpointOf(SnapshotStore store, MemoryDisk disk, byte[] value)
    {
        store.State = new StateStorage(() => new SimulatedEngine(disk));
        using var none = new NoPairs();
        using var copy = store.State.Engine.Import(none);
        copy.Put([1], value);
        using var manifest = store.Checkpoint(copy, SnapshotRig.Last(9));
        using var file = store.Begin(SnapshotRig.Head(9) with { CheckpointBytes = manifest.Bytes });
        manifest.WriteTo(file.Begin(SnapshotSection.Machine));
        return file.Commit();
    }
}
