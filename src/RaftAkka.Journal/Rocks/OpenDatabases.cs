using System.Collections.Concurrent;
using RaftAkka.Protocol.Engines;
using static RaftAkka.Persistence.Rocks.RocksNative;

namespace RaftAkka.Persistence.Rocks;

/// <summary>
/// Stops RocksDB's threads before the process exits. The C++ runtime then destroys static objects that
/// flushes, compactions, and the opening and closing of a database use.
/// </summary>
internal static class OpenDatabases
{
    // A disk that hangs must not keep the process alive.
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(10);

    // Opening and closing share this lock, and the exit takes it alone.
    private static readonly ReaderWriterLockSlim Gate = new();
    private static readonly ConcurrentDictionary<nint, bool> All = [];
    private static bool _isExiting;

    static OpenDatabases() => AppDomain.CurrentDomain.ProcessExit += (_, _) =>
    {
        var stopping = new Thread(StopAll) { IsBackground = true };
        stopping.Start();
        stopping.Join(StopTimeout);
    };

    /// <summary>Opens a database, unless the process exits.</summary>
    public static nint Open(string path, Func<nint> open)
    {
        Gate.EnterReadLock();
        try
        {
            if (_isExiting) throw new StorageException($"open {path}: the process is exiting");
            var db = open();
            All[db] = true;
            return db;
        }
        finally
        {
            Gate.ExitReadLock();
        }
    }

    /// <summary>Closes a database, unless the process exits.</summary>
    public static void Close(nint db, ReadOnlySpan<nint> families)
    {
        Gate.EnterReadLock();
        if (!_isExiting && All.TryRemove(db, out _))
        {
            foreach (var family in families) rocksdb_column_family_handle_destroy(family);
            rocksdb_close(db);
        }

        Gate.ExitReadLock();
    }

    // Reads and writes in memory still work afterwards, for the handlers of the exit that run later.
    private static void StopAll()
    {
        Gate.EnterWriteLock();
        _isExiting = true;
        foreach (var db in All.Keys) rocksdb_cancel_all_background_work(db, waits: 1);
        Gate.ExitWriteLock();
    }
}
