namespace RaftAkka.Protocol.Engines;

/// <summary>
/// Stores the state of one server's <see cref="IDiskStateMachine"/>: working copies, which a crash may
/// destroy, and checkpoints, which are durable and never change. So an engine needs no log of its own.
/// </summary>
/// <remarks>
/// Several threads call it at the same time. Every member throws a <see cref="StorageException"/> if the disk
/// fails. A new engine deletes the working copies and incomplete checkpoints of earlier processes.
/// </remarks>
public interface IStorageEngine : IDisposable
{
    /// <summary>The complete checkpoints.</summary>
    IReadOnlyList<LogIndex> ListCheckpoints();

    /// <summary>Creates a working copy of a checkpoint, without copying its data.</summary>
    IWorkingCopy Open(LogIndex checkpoint);

    /// <summary>Creates a working copy from keys in ascending order, in bounded memory.</summary>
    /// <param name="pairs">The keys and values, perhaps none. Its exceptions are passed on.</param>
    IWorkingCopy Import(IStateCursor pairs);

    /// <summary>Opens a checkpoint for reading.</summary>
    IStateView Read(LogIndex checkpoint);

    /// <summary>Deletes a checkpoint that nobody reads. Its working copies stay valid.</summary>
    void Delete(LogIndex checkpoint);
}

/// <summary>The state that a server changes. Disposing it deletes it, once its views are disposed.</summary>
public interface IWorkingCopy : IStateWriter, IDisposable
{
    /// <summary>
    /// Whether a new checkpoint would free much space, because old ones keep deleted data, or spare the next
    /// start much work. The server asks after each run of entries, so it must be cheap.
    /// </summary>
    bool WantsCheckpoint { get; }

    /// <summary>Captures the current state without copying it.</summary>
    IStateView OpenView();

    /// <summary>
    /// Writes buffered changes to disk, so that the next <see cref="Checkpoint"/> is short. Unlike the other
    /// members, it runs on another thread, beside reads, writes and <see cref="IDisposable.Dispose"/>.
    /// </summary>
    void Flush();

    /// <summary>
    /// Stores the current state as a checkpoint, without copying what is on disk already. The checkpoint is
    /// durable when the call returns, and a crash leaves all of it or nothing. Commands wait meanwhile.
    /// </summary>
    /// <param name="index">The checkpoint's name. No checkpoint has it yet.</param>
    /// <returns>The checkpoint's files, which <c>raftakka inspect</c> looks for.</returns>
    IReadOnlyList<CheckpointFile> Checkpoint(LogIndex index);
}

/// <summary>
/// A state that does not change, for any one thread. It stays valid until it is disposed, even after its
/// working copy and its engine are.
/// </summary>
public interface IStateView : IStateReader, IDisposable;

/// <summary>A file that a checkpoint needs.</summary>
/// <param name="Path">The path below the engine's directory, with <c>/</c> between its parts.</param>
/// <param name="Bytes">The file's length.</param>
public readonly record struct CheckpointFile(string Path, long Bytes);

/// <summary>The disk of this server has failed or is full. Other servers are not affected.</summary>
/// <param name="message">The operation, the file and the reason, without a full stop.</param>
/// <param name="inner">The cause.</param>
public sealed class StorageException(string message, Exception? inner = null) : IOException(message, inner)
{
    /// <summary>Whether there is no space, so that the operation may succeed later.</summary>
    public bool IsDiskFull { get; init; }

    /// <summary>
    /// Whether stored data is proven wrong or missing, so that the server may replace it. Not for a failed
    /// read, or a newer format.
    /// </summary>
    public bool IsDamage { get; init; }

    /// <summary>Whether the damage is only that a file or directory is missing, which may return.</summary>
    internal bool IsMissing { get; init; }

    /// <summary>A part of the damaged file's <see cref="CheckpointFile.Path"/>; empty if unknown.</summary>
    internal string DamagedFile { get; init; } = "";
}
