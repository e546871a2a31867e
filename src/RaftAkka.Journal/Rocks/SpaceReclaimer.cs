using System.Diagnostics;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Rocks;

/// <summary>
/// Frees the disk space of deleted data. RocksDB does so only when later writes cause a compaction. So a
/// thread compacts a working copy when enough of it is deleted, and then new checkpoints must replace those
/// that still link the old tables. The thread also compacts the <see cref="DeletedRanges"/>.
/// </summary>
internal sealed class SpaceReclaimer : IDisposable
{
    private const long WorthwhileBytesMin = 4 * 1024 * 1024;

    // A compaction may rewrite everything, so this bounds its cost to four bytes for each deleted byte.
    private const double DeletedShareMin = 0.2;
    private const double FreedShareMin = 0.1;

    // On a filling disk, these limits are lower by this factor, because writes wait for the space.
    private const int UrgencyFactor = 10;

    // Space that a compaction leaves to the Raft log and to flushes; less for a small state.
    private const long ReservedBytes = 256 * 1024 * 1024;

    // The thread pauses this many times as long as it has compacted.
    private const int PauseFactor = 4;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    private readonly Database _database;
    private readonly Thread _thread;
    private readonly TaskCompletionSource _stop = new();

    // The sizes of the two newest checkpoints. A server deletes the older ones by itself.
    private (long Older, long Newer) _checkpointBytes;
    private long _tableBytes;
    private long _deletedInDefaultFamily;
    private long _deletedInSecondFamily;
    private volatile bool _isDiskFilling;

    public SpaceReclaimer(Database database, long deletedBytes, IEnumerable<long> checkpointBytes)
    {
        (_database, _tableBytes) = (database, database.TableBytes);

        // A checkpoint has one estimate for both families. A compaction of the second covers both.
        OnDeleted(deletedBytes, isInSecondFamily: true);
        foreach (var bytes in checkpointBytes) _checkpointBytes = (_checkpointBytes.Newer, bytes);
        _thread = new Thread(Run) { IsBackground = true, Name = "raft-reclaim" };
        try
        {
            _thread.Start();
        }
        catch (OutOfMemoryException failure)
        {
            throw new StorageException("start a thread: too many open files or threads", failure);
        }
    }

    /// <summary>An estimate of the deleted data that the tables still hold.</summary>
    public long DeletedBytes =>
        Volatile.Read(ref _deletedInDefaultFamily) + Volatile.Read(ref _deletedInSecondFamily);

    public bool WantsCheckpoint
    {
        get
        {
            var held = Math.Max(_checkpointBytes.Older, _checkpointBytes.Newer);
            return IsWorthwhile(held - Volatile.Read(ref _tableBytes), held * FreedShareMin);
        }
    }

    /// <summary>
    /// Whether the disk takes a second copy of the live data, while checkpoints keep the first. All servers
    /// compact after the same deletes, so all disks would fill at once.
    /// </summary>
    public static bool HasRoom(long freeBytes, long tableBytes, long deletedBytes)
    {
        // The deleted bytes are an estimate.
        var live = Math.Min(Math.Max(tableBytes - deletedBytes, 0) + (tableBytes / 10), tableBytes);
        return freeBytes >= live + Math.Min(ReservedBytes, WorthwhileBytesMin + (tableBytes / 4));
    }

    /// <summary>Counts data after its deletion is written.</summary>
    public void OnDeleted(long bytes, bool isInSecondFamily) => Interlocked.Add(
        ref isInSecondFamily ? ref _deletedInSecondFamily : ref _deletedInDefaultFamily, bytes);

    public void OnCheckpoint(long tableBytes)
    {
        _checkpointBytes = (_checkpointBytes.Newer, tableBytes);
        Volatile.Write(ref _tableBytes, tableBytes);
    }

    /// <summary>Rewrites all tables without the data that is deleted by now, however little it is.</summary>
    public Task PurgeAsync() => Task.Factory.StartNew(
        () =>
        {
            _database.Flush();
            var (inDefault, inSecond) = CountDeleted();
            if (!HasRoom(_database.FreeBytes, _database.TableBytes, inDefault + inSecond))
                throw new StorageException("its disk has no room for a second copy of the state");

            if (!TryRewriteTables()) throw new StorageException("RocksDB did not finish the compaction");

            OnCompacted(inDefault, inSecond);
        },
        CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    public void Dispose()
    {
        if (!_stop.TrySetResult()) return;
        _database.CancelCompactions();
        _thread.Join();
    }

    private bool TryRewriteTables()
    {
        if (!WaitForOlderViews()) return false;

        // A compaction that began under an older view still keeps deleted data, and ours would skip its new
        // tables. RocksDB's kForce includes them, but rewrites our own output too, which needs more space.
        _database.WaitForCompactions();

        // Only a range, here from the lowest key on, also rewrites the last level.
        return _database.TryCompact(from: [0]) && !_stop.Task.IsCompleted;
    }

    private bool IsWorthwhile(long bytes, double share) =>
        bytes * (_isDiskFilling ? UrgencyFactor : 1) >= Math.Max(WorthwhileBytesMin, share);

    private void Run()
    {
        var pause = Stopwatch.StartNew();
        var pauseMin = TimeSpan.Zero;
        while (!_stop.Task.Wait(Interval))
        {
            var (inDefault, inSecond) = CountDeleted();
            var (deleted, tables, free) = (inDefault + inSecond, MeasureTables(), _database.FreeBytes);

            // A little before the server refuses new data: see DiskReserve.
            _isDiskFilling = free < tables + (tables / 4) + (4 * Math.Min(tables, ReservedBytes));
            var isDue = IsWorthwhile(deleted, tables * DeletedShareMin);
            var range = _database.DeletedRanges.First();
            if (pause.Elapsed < pauseMin || !(isDue || range is not null)) continue;
            if (!HasRoom(free, tables, deleted)) continue;
            if (!WaitForOlderViews()) return;

            // The second family has a journal's events, and its compaction rewrites all of them. Short-lived
            // values such as reminders must not cause that, so it needs half of the threshold by itself.
            var isAll = isDue && IsWorthwhile(2 * inSecond, tables * DeletedShareMin);
            pause.Restart();
            if (isAll && _database.TryCompact()) OnCompacted(inDefault, inSecond);
            if (isDue && !isAll && _database.TryCompactDefaultFamily()) OnCompacted(inDefault, inSecond: 0);
            if (range is var (from, to) && (isAll || _database.TryCompact(from, to)))
                _database.DeletedRanges.Remove(from, to);
            MeasureTables();
            pauseMin = pause.Elapsed * PauseFactor;
            pause.Restart();
        }
    }

    private (long InDefault, long InSecond) CountDeleted() =>
        (Volatile.Read(ref _deletedInDefaultFamily), Volatile.Read(ref _deletedInSecondFamily));

    // A purge and the thread may both have removed the same data.
    private void OnCompacted(long inDefault, long inSecond)
    {
        var now = CountDeleted();
        OnDeleted(-Math.Min(inDefault, now.InDefault), isInSecondFamily: false);
        OnDeleted(-Math.Min(inSecond, now.InSecond), isInSecondFamily: true);
    }

    private long MeasureTables()
    {
        var bytes = _database.TableBytes;
        Volatile.Write(ref _tableBytes, bytes);
        return bytes;
    }

    // A compaction would keep what these views can see.
    private bool WaitForOlderViews()
    {
        var sequence = _database.Sequence;
        while (_database.OldestViewSequence < sequence)
        {
            if (_stop.Task.Wait(Interval)) return false;
        }

        return true;
    }
}
