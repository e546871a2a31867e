using RaftAkka.Log;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Engines;
using RaftAkka.Protocol.Membership;

namespace RaftAkka.Snapshots;

/// <summary>
/// Stores a checkpoint that another server sends as its files: first the snapshot's own file, then those
/// that it lists. The result is a snapshot and a checkpoint as this server would have taken them.
/// </summary>
/// <param name="head">Stores the snapshot's own file.</param>
/// <param name="storage">This server's engine, which has <see cref="ICheckpointFiles"/>.</param>
/// <param name="source">The sender's disk.</param>
internal sealed class IncomingCheckpoint(IncomingSnapshot head, StateStorage storage, DiskId source)
    : IIncomingSnapshot
{
    private IncomingFiles? _files;

    public StoredSnapshot Announced => head.Announced;

    public long NextOffset => _files?.NextOffset ?? head.NextOffset;

    public bool IsComplete => _files?.NextOffset == Announced.TotalBytes;

    private ICheckpointFiles Engine => storage.Files!;

    /// <exception cref="FilesDeclinedException">The bytes are no checkpoint in files.</exception>
    public void Write(long offset, ReadOnlySpan<byte> bytes)
    {
        if (!head.IsComplete)
        {
            if (bytes.Length > Announced.Bytes - offset) throw FilesDeclinedException.ChunkSpansFiles();
            head.Write(offset, bytes);
        }

        if (!head.IsComplete) return;

        // Files from an earlier attempt move the next offset ahead.
        _files ??= OpenFiles();
        if (offset == _files.NextOffset) _files.Write(bytes);
    }

    /// <exception cref="FilesDeclinedException">This server cannot use the files.</exception>
    public StoredSnapshot Finish(Configuration? known)
    {
        head.VerifyOrDelete(known);
        try
        {
            Engine.VerifyIncoming(Announced.Last.Index);
            _files!.Finish();
            lock (storage.Naming)
            {
                if (head.DiscardIfDuplicate() is { } earlier)
                {
                    Engine.DiscardIncoming();
                    return earlier;
                }

                Adopt(Announced.Last.Index);
                return head.Finish(known);
            }
        }
        catch (StorageException e) when (StateErrors.LacksFiles(e))
        {
            throw new DiskException(e.Message, DiskFailure.OutOfResources, e);
        }
        catch (StorageException e)
        {
            throw new FilesDeclinedException(e.Message, e);
        }
    }

    public void Dispose()
    {
        _files?.Dispose();
        head.Dispose();
    }

    private void Adopt(LogIndex index)
    {
        if (storage.LastAdded >= index)
            throw new FilesDeclinedException($"this server has reached entry {index} itself");

        // A crash came before its snapshot, or the server would not need this one.
        if (storage.Engine.ListCheckpoints().Contains(index)) storage.Engine.Delete(index);
        Engine.AdoptIncoming(index);
        storage.LastAdded = index;
    }

    private IncomingFiles OpenFiles()
    {
        try
        {
            var manifest = head.ReadManifest();
            if (manifest.Files.Any(file => file.Bytes is < 0 or > SnapshotStore.BytesMax)
                || manifest.Bytes != Announced.Head.CheckpointBytes || manifest.Files.Count == 0)
                throw new FilesDeclinedException("its list of files does not have the announced size");

            // Two servers may have files with equal names and lengths, which must not be mixed.
            var origin = $"from-{source.Value:x}-{Announced.Last.Index.Value:x}-{Announced.Checksum:x8}";
            return IncomingFiles.Open(Engine, new CheckpointLayout(Announced, manifest), origin);
        }
        catch (Exception e) when (e is DamagedSnapshotException or UnusableLogException or StorageException
            or EndOfStreamException or FormatException or ArgumentException or OverflowException)
        {
            throw new FilesDeclinedException(e.Message.TrimEnd('.'), e);
        }
    }
}

/// <summary>
/// A server cannot use the files of a checkpoint. Its leader then sends the keys, which any engine can store,
/// and which it verifies while it reads them.
/// </summary>
internal sealed class FilesDeclinedException(string facts, Exception? inner = null) : Exception(facts, inner)
{
    public static FilesDeclinedException ChunkSpansFiles() => new("a chunk has bytes of two files");
}
