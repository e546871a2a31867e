using RaftAkka.Protocol;
using RaftAkka.Protocol.Engines;
using RaftAkka.Snapshots;

namespace RaftAkka.Persistence.Rocks;

/// <summary>
/// One purge of a working copy. A compaction rewrites all tables. The manifest still has the first and last
/// key of each old table, so the copy is then opened again from a checkpoint, which starts a new manifest.
/// The checkpoint after that one is clean.
/// </summary>
internal sealed class RocksPurge(LogIndex through, Task compaction)
{
    private bool _isReopened;
    private LogIndex? _clean;
    private StorageException? _failure;

    public LogIndex Through => through;

    public bool IsCompacted => compaction.IsCompletedSuccessfully;

    /// <param name="newest">The checkpoint of the server's newest snapshot.</param>
    public PurgeStage Stage(LogIndex newest)
    {
        if ((_failure ?? compaction.Exception?.InnerException) is { } failure)
            throw new StorageException(failure.Message, failure);

        return !IsCompacted ? PurgeStage.Working
            : _clean <= newest ? PurgeStage.Clean
            : PurgeStage.NeedsCheckpoint;
    }

    /// <summary>Call after each checkpoint that began after the compaction.</summary>
    public void OnCheckpoint(LogIndex index, Action<LogIndex> reopen)
    {
        try
        {
            if (_isReopened) _clean ??= index;
            else reopen(index);
            _isReopened = true;
        }
        catch (StorageException e)
        {
            _failure = e;   // The old database continues.
        }
    }
}
