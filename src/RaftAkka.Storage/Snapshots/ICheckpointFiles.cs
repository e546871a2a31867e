using RaftAkka.Log;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Snapshots;

/// <summary>An engine that may have <see cref="ICheckpointFiles"/>.</summary>
internal interface IFileEngine
{
    /// <summary>Null if its checkpoints only travel as keys.</summary>
    ICheckpointFiles? Files { get; }
}

/// <summary>
/// Lets an engine's checkpoints travel between servers as their files. That is as fast as a copy, where a
/// <see cref="CheckpointExport"/> has to decode every key, and its receiver to store it again. A file's name
/// is the last part of its <see cref="CheckpointFile.Path"/>.
/// </summary>
internal interface ICheckpointFiles
{
    /// <summary>Opens the directory of a checkpoint, to read its files.</summary>
    /// <exception cref="DiskException">The directory is missing or unreadable.</exception>
    IDisk OpenCheckpoint(LogIndex index);

    /// <summary>Opens or creates the one directory for received files, which outlasts a restart.</summary>
    /// <exception cref="DiskException">The disk failed.</exception>
    IDisk OpenIncoming();

    /// <summary>
    /// Checks that the received files are a whole checkpoint, and every byte of them. No other checksum
    /// protects them, from the sender's disk on.
    /// </summary>
    /// <exception cref="StorageException">They are damaged or of another engine, or unreadable.</exception>
    void VerifyIncoming(LogIndex index);

    /// <summary>Turns the received files into a checkpoint, durably and atomically.</summary>
    /// <exception cref="StorageException">The disk failed.</exception>
    void AdoptIncoming(LogIndex index);

    /// <summary>Deletes the received files, if there are any. A crash leaves all of them or none.</summary>
    /// <exception cref="StorageException">The disk failed.</exception>
    void DiscardIncoming();
}
