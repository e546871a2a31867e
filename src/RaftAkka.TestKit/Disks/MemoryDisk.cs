using RaftAkka.Log;
using RaftAkka.TestKit.Chance;

namespace RaftAkka.TestKit.Disks;

/// <summary>
/// A disk with a page cache: what was not synced is lost or torn when the power fails, names included, and
/// survives when only the process ends. Counts its operations, and fails or crashes at one of them. Several threads may use
/// it, as <see cref="IDisk"/> says.
/// </summary>
internal sealed class MemoryDisk : IDisk
{
    private readonly Lock _lock = new();   // For the names, the files and the counts.
    private readonly Dictionary<Inode, int> _open = [];
    private FileNames _names = new();
    private bool _dead;

    /// <summary>Whether an action ends in a simulated crash.</summary>
    public static bool Crashes(Action action)
    {
        try
        {
            action();
            return false;
        }
        catch (SimulatedCrashException)
        {
            return true;
        }
    }

    public string Location => "/memory";

    /// <summary>How many operations changed something, and so could fail.</summary>
    public int Operations { get; private set; }

    public int Syncs { get; private set; }

    /// <summary>Says what happens at the operation of a number, from 1.</summary>
    public Func<int, DiskOperation, DiskFault> FaultAt { get; set; } = (_, _) => DiskFault.None;

    /// <summary>Whether a file may be deleted while it is read.</summary>
    public bool DeletesOpenFiles { get; set; }

    public IReadOnlyList<string> List()
    {
        ThrowIfDead();
        lock (_lock) return [.. _names.Current.Keys];
    }

    /// <summary>Returns the failure of opening an existing file; null if it succeeds.</summary>
    public Func<string, DiskFailure?> RefusesToOpen { get; set; } = _ => null;

    /// <summary>Returns the failure of reading a file; null if it succeeds.</summary>
    public Func<string, DiskFailure?> RefusesToRead { get; set; } = _ => null;

    public IDiskFile Open(string name)
    {
        ThrowIfDead();
        var file = Find(name);
        if (RefusesToOpen(name) is { } failure) throw new DiskException($"open {name}: refused", failure);
        return new OpenFile(this, name, file);
    }

    public IDiskFile Create(string name)
    {
        var file = new Inode();
        Do(DiskOperation.Create, () => _names.Set(name, file));
        return new OpenFile(this, name, file);
    }

    public void Rename(string from, string to)
    {
        Find(from);
        Do(DiskOperation.Rename, () => _names.Rename(from, to));
    }

    /// <summary>The files that were deleted so that their space may be given back slowly.</summary>
    public List<string> DeletedInBackground { get; } = [];

    public void DeleteInBackground(string name)
    {
        lock (_lock) DeletedInBackground.Add(name);
        Delete(name);
    }

    public void Delete(string name)
    {
        // Its space would stay taken until it is closed.
        if (!DeletesOpenFiles && IsOpen(name)) throw new InvalidOperationException($"{name} is open");
        Do(DiskOperation.Delete, () => _names.Set(name, null));
    }

    public void SyncDirectory() => Do(DiskOperation.SyncDirectory, _names.Sync);

    public void Dispose()
    {
    }

    /// <summary>The disk after its process was killed: all writes survive.</summary>
    public MemoryDisk AfterKill() => Copy(_ => { });

    /// <summary>
    /// The same after a failed sync: the kernel counts as written what the disk does not have.
    /// </summary>
    public MemoryDisk AfterFailedSync() => Copy(file => file.FailSync());

    /// <summary>The disk after a power loss that discards all unsynced writes.</summary>
    public MemoryDisk AfterPowerLoss()
    {
        var disk = Copy(file => file.LosePower(CrashMode.LoseUnsynced, new Dice(0)));
        disk._names.LosePower(_ => false);
        return disk;
    }

    /// <summary>
    /// The disk after a power loss: each unsynced write is complete, torn or lost. New names survive in order, and deleted
    /// files may return.
    /// </summary>
    public MemoryDisk AfterPowerLoss(Random random)
    {
        var dice = new Dice((ulong)random.NextInt64());

        // After a failed sync a file counts as synced, although only the cache has its bytes.
        var disk = Copy(
            file => file.LosePower(file.IsSynced ? CrashMode.LoseUnsynced : CrashMode.TearUnsynced, dice));
        var kept = dice.Below(_names.Unsynced + 1);
        disk._names.LosePower(change => change.Inode is null ? dice.Chance(0.5) : kept-- > 0);
        return disk;
    }

    /// <summary>A disk with the same files, all durable, to damage.</summary>
    public MemoryDisk Copy()
    {
        var disk = new MemoryDisk();
        foreach (var name in List()) disk.Put(name, Bytes(name));
        return disk;
    }

    public byte[] Bytes(string name)
    {
        var file = Find(name);
        lock (_lock) return file.Cached.ToArray();
    }

    /// <summary>Adds a file with durable content and a durable name.</summary>
    public void Put(string name, byte[] bytes) => _names.SetDurable(name, Inode.Of(bytes));

    public void Remove(string name) => _names.Set(name, null);

    public void Wipe() => _names = new FileNames();

    /// <summary>Flips bits of a byte in place.</summary>
    public void Damage(string name, Index at, byte bits = 1)
    {
        var file = Find(name);
        file.Flip(at.GetOffset((int)file.Length), bits);
    }

    private MemoryDisk Copy(Action<Inode> happens)
    {
        lock (_lock)
            return new MemoryDisk
            {
                DeletesOpenFiles = DeletesOpenFiles,
                _names = _names.Copy(file =>
                {
                    var copy = file.Copy();
                    happens(copy);
                    return copy;
                }),
            };
    }

    private Inode Find(string name)
    {
        lock (_lock)
            return _names.Current.GetValueOrDefault(name)
                ?? throw new DiskException($"there is no {name}", DiskFailure.NotFound);
    }

    private bool IsOpen(string name)
    {
        lock (_lock) return _names.Current.TryGetValue(name, out var file) && _open.GetValueOrDefault(file) > 0;
    }

    private void Do(DiskOperation operation, Action whole, Action? half = null)
    {
        ThrowIfDead();
        int number;
        lock (_lock) number = ++Operations;
        var fault = FaultAt(number, operation);   // It may wait for other threads.
        lock (_lock)
        {
            if (operation == DiskOperation.Sync) Syncs++;
            if (fault is DiskFault.CrashHalfway or DiskFault.FailHalfwayForSpace) half?.Invoke();
            if (fault is DiskFault.None or DiskFault.CrashAfter) whole();
        }

        _dead = fault is DiskFault.CrashBefore or DiskFault.CrashAfter or DiskFault.CrashHalfway;
        ThrowIfDead();
        if (fault is DiskFault.FailForSpace or DiskFault.FailHalfwayForSpace)
            throw new DiskException($"{operation}: no space left", DiskFailure.NoSpace);
        if (fault is DiskFault.FailForResources)
            throw new DiskException($"{operation}: too many open files", DiskFailure.OutOfResources);
        if (fault is DiskFault.Fail)
            throw new DiskException($"{operation}: input/output error", DiskFailure.Broken);
    }

    private void ThrowIfDead()
    {
        if (_dead) throw new SimulatedCrashException();
    }

    private sealed class OpenFile : IDiskFile
    {
        private readonly MemoryDisk _disk;
        private readonly string _name;
        private readonly Inode _file;
        private bool _closed;

        public OpenFile(MemoryDisk disk, string name, Inode file)
        {
            (_disk, _name, _file) = (disk, name, file);
            Count(1);
        }

        public long Length
        {
            get
            {
                lock (_disk._lock) return _file.Length;
            }
        }

        public void Allocate(long length) => _disk.Do(DiskOperation.Allocate, () =>
        {
            if (length > _file.Length) _file.SetLength(length);
        });

        public int Read(long offset, Span<byte> buffer)
        {
            _disk.ThrowIfDead();
            if (_disk.RefusesToRead(_name) is { } failure)
                throw new DiskException($"read {_name}: input/output error", failure);
            lock (_disk._lock) return _file.Read(offset, buffer);
        }

        public void Write(long offset, ReadOnlySpan<byte> bytes)
        {
            var copy = bytes.ToArray();
            _disk.Do(DiskOperation.Write,
                () => _file.Write(offset, copy),
                () => _file.Write(offset, copy.AsSpan(0, copy.Length / 2)));
        }

        public void Sync() => _disk.Do(DiskOperation.Sync, _file.Sync);

        public void Dispose()
        {
            if (_closed) return;
            _closed = true;
            Count(-1);
        }

        private void Count(int change)
        {
            lock (_disk._lock)
            {
                // A deleted file that nobody has open must not stay in memory.
                var count = _disk._open.GetValueOrDefault(_file) + change;
                if (count > 0) _disk._open[_file] = count;
                else _disk._open.Remove(_file);
            }
        }
    }
}
