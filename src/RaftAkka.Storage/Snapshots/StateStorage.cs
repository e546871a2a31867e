using RaftAkka.Protocol;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Snapshots;

/// <summary>
/// The engine of one server and its current working copy. The engine is created at its first use, when the
/// log has locked the data directory. Several threads use this object.
/// </summary>
/// <param name="create">Creates the engine; returns null for an in-memory state machine.</param>
internal sealed class StateStorage(Func<IStorageEngine?> create) : IDisposable
{
    /// <summary>The engine's subdirectory of the log's directory.</summary>
    public const string Directory = "state";

    private readonly Lazy<IStorageEngine?> _engine = new(create);
    private volatile bool _isStopping;

    /// <summary>
    /// Every user of the working copy holds this lock, so that the copy is not disposed meanwhile.
    /// </summary>
    public Lock InUse { get; } = new();

    /// <summary>Held while a checkpoint is added, and while those without a snapshot are deleted.</summary>
    public Lock Naming { get; } = new();

    /// <summary>The newest checkpoint added since the start. Use it under <see cref="Naming"/>.</summary>
    public LogIndex LastAdded { get; set; }

    /// <summary>
    /// Null for an in-memory state machine, and if checkpoints are sent as key-value pairs instead of files.
    /// </summary>
    public ICheckpointFiles? Files => (_engine.Value as IFileEngine)?.Files;

    public static string DirectoryIn(string data) => Path.GetFullPath(Path.Combine(data, Directory));

    public bool IsStopping => _isStopping;

    /// <summary>Read it under <see cref="InUse"/>.</summary>
    public bool IsDisposed { get; private set; }

    public bool HasEngine => _engine.Value is not null;

    /// <exception cref="InvalidDataException">The machine is in memory.</exception>
    public IStorageEngine Engine => _engine.Value ?? throw StateErrors.NoEngine();

    /// <summary>The state that commands change; null until the machine has one.</summary>
    public IWorkingCopy? Copy { get; private set; }

    public void Replace(IWorkingCopy? copy)
    {
        lock (InUse)
        {
            var old = Copy;
            Copy = copy;
            old?.Dispose();
        }
    }

    /// <summary>Cancels scans of the whole state, which could delay the node's shutdown by minutes.</summary>
    public void Stop() => _isStopping = true;

    public void ThrowIfStopping()
    {
        if (_isStopping) throw new OperationCanceledException("the server is stopping");
    }

    public void Dispose()
    {
        IsDisposed = true;
        Replace(null);
        if (_engine.IsValueCreated) _engine.Value?.Dispose();
    }
}
