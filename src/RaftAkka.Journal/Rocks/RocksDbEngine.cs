using RaftAkka.Protocol;
using RaftAkka.Protocol.Engines;
using RaftAkka.Snapshots;

namespace RaftAkka.Persistence.Rocks;

/// <summary>
/// Stores the state of an <see cref="IDiskStateMachine"/> in RocksDB. Its memory does not grow with the
/// state: a working copy has up to 96 MiB of write buffers, and the process has one cache of 64 MiB.
/// </summary>
/// <remarks>
/// Checkpoints and working copies share their files by hard links. On a file system without those, each
/// checkpoint and each start copies the whole state.
/// </remarks>
public sealed class RocksDbEngine : IStorageEngine, IScrubbable, IFileEngine
{
    private readonly string _root;
    private readonly CheckpointStore _checkpoints;
    private volatile bool _isDisposed;

    /// <summary>Opens an engine, and deletes what a crash has left incomplete.</summary>
    /// <param name="directory">A directory for the engine alone. The first working copy creates it.</param>
    /// <exception cref="StorageException">The native library does not load, or the disk fails.</exception>
    public RocksDbEngine(string directory)
        : this(directory, HardLinks.TryCreate)
    {
    }

    internal RocksDbEngine(string directory, Func<string, string, bool> tryLink)
    {
        ArgumentException.ThrowIfNullOrEmpty(directory);
        _ = RocksLibrary.Instance;
        _root = Path.GetFullPath(directory);
        _checkpoints = new CheckpointStore(_root, tryLink);
        WorkFolder.DeleteUnused(_root);
    }

    /// <summary>The keys that get a column family of their own; null for none.</summary>
    internal AscendingKeys? Ascending { get; init; }

    private CheckpointStore Checkpoints =>
        _isDisposed ? throw new ObjectDisposedException(_root) : _checkpoints;

    ICheckpointFiles IFileEngine.Files => new CheckpointFiles(_root, _checkpoints);

    /// <inheritdoc/>
    public IReadOnlyList<LogIndex> ListCheckpoints() => Checkpoints.List();

    /// <inheritdoc/>
    public IWorkingCopy Open(LogIndex checkpoint) => OpenCopy(checkpoint);

    /// <inheritdoc/>
    public IWorkingCopy Import(IStateCursor pairs)
    {
        ArgumentNullException.ThrowIfNull(pairs);
        return Create(_ => 0, pairs);
    }

    /// <inheritdoc/>
    public IStateView Read(LogIndex checkpoint) => Read(checkpoint, RocksLibrary.Instance.Options);

    IStateView IScrubbable.ReadFromDisk(LogIndex checkpoint)
    {
        try
        {
            return Read(checkpoint, RocksLibrary.Instance.DirectReads);
        }
        catch (StorageException e) when (!e.IsDamage)
        {
            // Not every file system has O_DIRECT.
            return Read(checkpoint, RocksLibrary.Instance.UncachedReads);
        }
    }

    bool IScrubbable.IsInUse(string file) => WorkFolder.AnyHas(_root, file);

    /// <inheritdoc/>
    public void Delete(LogIndex checkpoint) => Checkpoints.Delete(checkpoint);

    /// <summary>Refuses further calls. Working copies and views stay valid until they are disposed.</summary>
    public void Dispose() => _isDisposed = true;

    private RocksReader Read(LogIndex checkpoint, nint options)
    {
        Checkpoints.Check(checkpoint);
        using var database = Database.OpenToRead(_checkpoints.PathOf(checkpoint), options);
        return new RocksReader(database, isFrozen: false);
    }

    private RocksWorkingCopy OpenCopy(LogIndex checkpoint) =>
        Create(folder => _checkpoints.CopyTo(checkpoint, folder.Database).DeletedBytes, pairs: null);

    // The first argument fills the folder, and returns how many bytes of its tables are deleted data.
    private RocksWorkingCopy Create(Func<WorkFolder, long> prepare, IStateCursor? pairs)
    {
        var checkpoints = Checkpoints;
        var folder = WorkFolder.Create(_root);
        Database? database = null;
        try
        {
            var deletedBytes = prepare(folder);
            database = pairs is null
                ? Database.Open(folder.Database, folder)
                : Database.Create(folder.Database, folder);
            if (pairs is not null) TableImport.Run(pairs, database, folder.NextTable);
            return new RocksWorkingCopy(database, folder, checkpoints, deletedBytes)
            {
                Open = OpenCopy,
                Ascending = Ascending,
            };
        }
        catch
        {
            (database ?? (IDisposable)folder).Dispose();
            throw;
        }
    }
}
