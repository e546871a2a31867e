using RaftAkka.Log;
using RaftAkka.Protocol;
using RaftAkka.Snapshots;

namespace RaftAkka.Persistence.Rocks;

/// <summary>Lets the checkpoints of RocksDB travel as files. Received ones wait in <c>incoming</c>.</summary>
/// <param name="root">The engine's directory.</param>
/// <param name="checkpoints">Its checkpoints.</param>
internal sealed class CheckpointFiles(string root, CheckpointStore checkpoints) : ICheckpointFiles
{
    private string Incoming => Path.Combine(root, "incoming");

    public IDisk OpenCheckpoint(LogIndex index) => ReadOnlyDisk.Unlocked(checkpoints.PathOf(index));

    public IDisk OpenIncoming() => FileDisk.At(Incoming);

    public void VerifyIncoming(LogIndex index)
    {
        StorageErrors.Guard("open", Incoming, () => CheckpointContents.ReadAndCheck(Incoming));
        using var options = RocksLibrary.CreateOptions();
        using var database = Database.OpenToRead(Incoming, options.DangerousGetHandle());
        database.VerifyChecksums();

        // The first read in a table loads its filters.
        using var reader = new RocksReader(database, isFrozen: false);
        foreach (var key in database.FirstKeys())
        {
            using var cursor = reader.Scan(key, before: [], descending: false);
            cursor.MoveNext();
        }
    }

    public void AdoptIncoming(LogIndex index) => checkpoints.Adopt(Incoming, index);

    public void DiscardIncoming() => checkpoints.DeleteDirectory(Incoming);
}
