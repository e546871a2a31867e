using RaftAkka.Protocol;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Snapshots;

/// <summary>
/// An engine that the scrub can check better than through <see cref="IStorageEngine.Read"/>.
/// </summary>
internal interface IScrubbable
{
    /// <summary>Opens a checkpoint whose reads bypass all caches.</summary>
    IStateView ReadFromDisk(LogIndex checkpoint);

    /// <summary>Whether a working copy shares a <see cref="StorageException.DamagedFile"/>.</summary>
    bool IsInUse(string file);
}

/// <summary>A working copy that finds its files and its checkpoints by their paths.</summary>
internal interface IBoundToPath
{
    /// <summary>Where its directory is. Any thread may ask.</summary>
    Whereabouts Whereabouts { get; }
}

/// <summary>Where the directory of a working copy is.</summary>
internal enum Whereabouts
{
    AtItsPath,

    /// <summary>It was moved, unmounted or covered by a mount, or it cannot be read.</summary>
    Away,

    /// <summary>The working copy has only its open files, and can write no checkpoint.</summary>
    Deleted,
}

/// <summary>
/// Verifies a snapshot and its checkpoint in small steps. It keeps neither from being deleted, because a pass
/// over a large state takes days.
/// </summary>
/// <param name="store">The snapshots.</param>
/// <param name="last">The snapshot.</param>
/// <param name="isNewest">Whether to continue in a later checkpoint if this one is deleted.</param>
internal sealed class SnapshotScrub(SnapshotStore store, EntryId last, bool isNewest)
{
    private const int StepBytes = 256 * 1024;

    // A key costs as much CPU time as so many bytes.
    private const int KeyCostBytes = 256;

    /// <summary>The snapshot that is being read.</summary>
    public EntryId Last { get; private set; } = last;

    /// <summary>If it still has its name after an error, its deletion was not the cause.</summary>
    public bool Exists => store.Disk.List().Contains(SnapshotFileNames.Of(Last));

    /// <summary>Reads some bytes with each move, and yields their number.</summary>
    public IEnumerable<int> Read()
    {
        var name = SnapshotFileNames.Of(Last);
        using (var file = store.Disk.Open(name))
        {
            file.Evict();
            var blocks =
                new SnapshotFileBlocks(file, store.Identity, new(store.Identity, store.Disk.Location, name));
            for (var read = 0L; !blocks.IsAtEnd; read = blocks.Position)
            {
                if (read > 0 && !Exists) yield break;
                while (blocks.Position - read < StepBytes && !blocks.IsAtEnd) blocks.ReadNext();

                // Otherwise each pass would bring the whole file back into the page cache.
                file.Evict(blocks.IsAtEnd ? 0 : blocks.Position);
                yield return (int)(blocks.Position - read);
            }

            if (blocks.Header.Head.CheckpointBytes is null) yield break;
        }

        foreach (var bytes in ReadCheckpoint()) yield return bytes;
    }

    private IEnumerable<int> ReadCheckpoint()
    {
        var engine = store.State.Engine;
        for (byte[] from = []; ;)
        {
            using var view = (engine as IScrubbable)?.ReadFromDisk(Last.Index) ?? engine.Read(Last.Index);
            using var pairs = view.Scan(from, []);
            while (Exists)
            {
                var bytes = 0;
                while (bytes < StepBytes && pairs.MoveNext()) bytes += KeyCostBytes + pairs.Value.Length;
                if (bytes >= StepBytes) from = pairs.Key.ToArray();
                yield return bytes;
                if (bytes < StepBytes) yield break;
            }

            if (!isNewest || SnapshotFileNames.Finished(store.Disk.List()) is not [var next, ..]
                || !engine.ListCheckpoints().Contains(next.Index))
                yield break;
            Last = next;
        }
    }
}
