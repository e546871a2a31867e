using System.Buffers.Binary;
using System.Globalization;
using RaftAkka.Log;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Engines;
using RaftAkka.Protocol.Entries;
using RaftAkka.Snapshots;

namespace RaftAkka.TestKit.Disks;

/// <summary>
/// An engine whose working copies are in memory, so a crash loses every write after the last checkpoint. A
/// checkpoint is one file. Views, and writes now and then, touch the disk and so meet its faults.
/// </summary>
internal sealed class SimulatedEngine(IDisk disk) : IStorageEngine, IFileEngine
{
    private const string Prefix = "checkpoint-";
    private const string Unfinished = "unfinished-checkpoint";
    private const string Memtable = "memtable";
    private const int WritesPerFlush = 63;

    private int _openViews;

    public int OpenViews => _openViews;

    /// <summary>Whether its checkpoints travel as files, and not only as keys.</summary>
    public bool HasFiles { get; init; }

    public ICheckpointFiles? Files => HasFiles ? new SimulatedCheckpointFiles(disk, this) : null;

    public IReadOnlyList<LogIndex> ListCheckpoints() => OnDisk<IReadOnlyList<LogIndex>>(() =>
    [
        .. disk.List().Where(name => name.StartsWith(Prefix, StringComparison.Ordinal))
            .Select(name => new LogIndex(long.Parse(name[Prefix.Length..], CultureInfo.InvariantCulture))),
    ]);

    public IWorkingCopy Open(LogIndex checkpoint) => Load(NameOf(checkpoint));

    public IWorkingCopy Import(IStateCursor pairs)
    {
        var copy = new WorkingCopy(this);
        copy.AddAll(pairs);
        return copy;
    }

    public IStateView Read(LogIndex checkpoint) => Load(NameOf(checkpoint)).OpenView();

    public void Delete(LogIndex checkpoint) => OnDisk(() => disk.Delete(NameOf(checkpoint)));

    public void Dispose()
    {
    }

    public static string NameOf(LogIndex checkpoint) =>
        string.Create(CultureInfo.InvariantCulture, $"{Prefix}{checkpoint.Value:D20}");

    public static void OnDisk(Action action) => OnDisk(() =>
    {
        action();
        return true;
    });

    private static T OnDisk<T>(Func<T> action)
    {
        try
        {
            return action();
        }
        catch (DiskException e)
        {
            throw new StorageException(e.Message, e) { IsDiskFull = e.Failure == DiskFailure.NoSpace };
        }
    }

    public IWorkingCopy Load(string name) => OnDisk(() =>
    {
        using var file = disk.Open(name);
        var bytes = new byte[file.Length];
        var length = file.Read(0, bytes) - sizeof(uint);
        if (length < 0
            || Crc32C.Compute(bytes.AsSpan(0, length))
            != BinaryPrimitives.ReadUInt32LittleEndian(bytes.AsSpan(length)))
            throw new DiskException($"{name} is damaged", DiskFailure.Broken);

        using var pairs = StatePairs.Read(new MemoryStream(bytes, 0, length));
        return Import(pairs);
    });

    private CheckpointFile Store(IStateReader state, LogIndex checkpoint) => OnDisk(() =>
    {
        using var bytes = new MemoryStream();
        StatePairs.WriteAll(state, bytes);
        var checksum = new byte[sizeof(uint)];
        BinaryPrimitives.WriteUInt32LittleEndian(checksum, Crc32C.Compute(bytes.ToArray()));
        bytes.Write(checksum);
        using (var file = disk.Create(Unfinished))
        {
            file.Write(0, bytes.ToArray());
            file.Sync();
        }

        disk.Rename(Unfinished, NameOf(checkpoint));
        disk.SyncDirectory();
        return new CheckpointFile(NameOf(checkpoint), bytes.Length);
    });

    private void Flush() => OnDisk(() =>
    {
        using var file = disk.Create(Memtable);
        file.Write(0, [1]);
    });

    private void ReadTable() => OnDisk(() =>
    {
        if (!disk.List().Contains(Memtable)) return;

        using var file = disk.Open(Memtable);
        file.Read(0, new byte[1]);
    });

    private sealed class View : IStateView
    {
        private readonly SimulatedEngine _engine;
        private IStateReader? _state;

        public View(SimulatedEngine engine, IStateReader state)
        {
            (_engine, _state) = (engine, state);
            Interlocked.Increment(ref engine._openViews);
        }

        public byte[]? Find(ReadOnlySpan<byte> key) => Reach().Find(key);

        public IStateCursor Scan(ReadOnlySpan<byte> from, ReadOnlySpan<byte> before, bool descending) =>
            Reach().Scan(from, before, descending);

        public void Dispose()
        {
            if (_state is not null) Interlocked.Decrement(ref _engine._openViews);
            _state = null;
        }

        private IStateReader Reach()
        {
            ObjectDisposedException.ThrowIf(_state is null, this);
            _engine.ReadTable();
            return _state;
        }
    }

    private sealed class WorkingCopy(SimulatedEngine engine) : SimulatedState, IWorkingCopy
    {
        private long _writes;

        public bool WantsCheckpoint => false;

        public IStateView OpenView() => new View(engine, Copy());

        public void Flush() => engine.Flush();

        public void Dispose()
        {
        }

        public IReadOnlyList<CheckpointFile> Checkpoint(LogIndex index) => [engine.Store(this, index)];

        protected override void OnWrite()
        {
            if (++_writes % WritesPerFlush == 0) Flush();
        }
    }
}
