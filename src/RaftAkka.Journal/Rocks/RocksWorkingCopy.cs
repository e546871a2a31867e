using RaftAkka.Protocol;
using RaftAkka.Protocol.Engines;
using RaftAkka.Protocol.Rules;
using RaftAkka.Snapshots;

namespace RaftAkka.Persistence.Rocks;

/// <summary>A database in a <see cref="WorkFolder"/>, which is deleted when the database closes.</summary>
internal sealed class RocksWorkingCopy
    : IWorkingCopy, IPurgeable, IBoundToPath, IBacklogged, ILevelledLayout, ISizedRanges
{
    // The size of a deleted value is only known by reading it. After this many deletes without a checkpoint,
    // only one in SampleEvery is read. That is a prime, so the sample does not keep hitting the same key of
    // each record.
    private const int MeasuredDeletesMax = 1024;
    private const int SampleEvery = 17;

    // The backlog cost of one range deletion: a memtable is flushed after 1,000 of them, and takes about 1
    // MiB even then.
    private const int BytesOfDeletedRange = 1024;

    // The free space needed to add a column family, for which RocksDB writes some small files. A full disk
    // must not stop the server for that, so with less space the family is added in a later batch.
    private const int BytesToAddFamily = 4 * 1024 * 1024;

    private readonly CheckpointStore _checkpoints;
    private readonly Lock _closing = new();
    private Database _database;
    private WorkFolder _folder;
    private RocksReader _reader;
    private PutBatch _puts;
    private SpaceReclaimer _reclaimer;
    private BacklogMeter _backlog;
    private RocksPurge? _purge;
    private long _deletes;
    private volatile bool _isDisposed;

    public RocksWorkingCopy(
        Database database, WorkFolder folder, CheckpointStore checkpoints, long deletedBytes)
    {
        (_database, _folder, _checkpoints) = (database, folder, checkpoints);
        _backlog = new BacklogMeter(database);
        _reclaimer = new SpaceReclaimer(
            database, deletedBytes, checkpoints.List().TakeLast(2).Select(checkpoints.TableBytes));
        _reader = new RocksReader(database, isFrozen: false);
        _puts = new PutBatch(database);
    }

    /// <summary>Creates another working copy, of a checkpoint.</summary>
    public required Func<LogIndex, RocksWorkingCopy> Open { get; init; }

    /// <summary>The keys that get a column family of their own; null for none.</summary>
    public AscendingKeys? Ascending { get; init; }

    public bool WantsCheckpoint => _reclaimer.WantsCheckpoint || _backlog.WantsCheckpoint;

    public StorageBacklog Backlog => _backlog.Latest;

    public Whereabouts Whereabouts => _folder.Whereabouts;

    public byte[]? Find(ReadOnlySpan<byte> key)
    {
        ObjectDisposedException.ThrowIf(_isDisposed, this);
        _puts.WriteBeforeFind(key);
        return _reader.Find(key);
    }

    public IStateCursor Scan(ReadOnlySpan<byte> from, ReadOnlySpan<byte> before, bool descending = false)
    {
        WritePuts();
        return _reader.Scan(from, before, descending);
    }

    public long EstimateBytes(ReadOnlySpan<byte> from, ReadOnlySpan<byte> before)
    {
        WritePuts();
        return _database.EstimateBytes(from, before);
    }

    public void Put(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        ObjectDisposedException.ThrowIf(_isDisposed, this);
        _puts.Put(key, value);
        _backlog.OnWritten(key.Length + value.Length);
    }

    public void Delete(ReadOnlySpan<byte> key)
    {
        WritePuts();
        var weight = ++_deletes <= MeasuredDeletesMax ? 1 : _deletes % SampleEvery == 0 ? SampleEvery : 0;
        var bytes = weight == 0 ? 0 : key.Length + _reader.FindLength(key) ?? 0;
        _database.Delete(key);
        _reclaimer.OnDeleted((long)weight * bytes, _database.Families.Range?.Contains(key) == true);
        _backlog.OnWritten(key.Length);
    }

    public void DeleteRange(ReadOnlySpan<byte> from, ReadOnlySpan<byte> before)
    {
        // RocksDB refuses a range that ends before it starts.
        if (from.SequenceCompareTo(before) >= 0) return;
        var bytes = EstimateBytes(from, before);
        _database.DeleteRange(from, before);
        _reclaimer.OnDeleted(bytes, _database.Families.Range?.Overlaps(from, before) == true);
        _backlog.OnWritten(from.Length + before.Length + BytesOfDeletedRange);
    }

    public void OnSharedLevel(byte level)
    {
        if (Ascending is null || level < Ascending.Level || _database.Families.Range is not null) return;
        if (_database.FreeBytes < BytesToAddFamily) return;

        // The family begins right after the highest stored key, so no key has to move.
        var keys = Ascending.Keys;
        using var stored = Scan(keys.From, keys.Before, descending: true);
        var range = stored.MoveNext() ? new FamilyRange([.. stored.Key, 0], [.. keys.Before]) : keys;
        _database.AddFamily(range);
    }

    public StorageBacklog MeasureBacklog()
    {
        ObjectDisposedException.ThrowIf(_isDisposed, this);

        // Issue an empty write. A paused or idle server would otherwise wait for background work that has
        // failed, or never begins.
        if (Backlog.Percent >= BacklogRule.SlowFrom) _database.WriteNothing();
        _backlog.Measure();
        return Backlog;
    }

    public IStateView OpenView()
    {
        WritePuts();
        return new RocksReader(_database, isFrozen: true);
    }

    public void Flush()
    {
        try
        {
            WritePuts();
            _database.Flush();
        }
        catch (ObjectDisposedException)
        {
            // Another thread has disposed the working copy, so nothing needs the flush.
        }
    }

    public IReadOnlyList<CheckpointFile> Checkpoint(LogIndex index)
    {
        WritePuts();
        _database.Flush();
        var (deleted, isCompacted) = (_reclaimer.DeletedBytes, _purge?.IsCompacted ?? false);
        var work = _database.PendingWork;
        var hasTwoFamilies = _database.Families.Range is not null;
        var files = _database.WithFiles(
            live => _checkpoints.Add(index, _folder, new CheckpointContents(live, deleted, hasTwoFamilies)));
        _backlog.OnCheckpoint(work);
        _reclaimer.OnCheckpoint(files.Where(CheckpointContents.IsTable).Sum(file => file.Bytes));
        _deletes = 0;
        if (isCompacted) _purge!.OnCheckpoint(index, Reopen);
        return files;
    }

    public PurgeStage Purge(LogIndex through, LogIndex newest)
    {
        if (_purge is null || _purge.Through < through) _purge = new(through, _reclaimer.PurgeAsync());

        // The purge is not finished while a read view keeps the old database open.
        var stage = _purge.Stage(newest);
        return stage == PurgeStage.Clean && !_folder.IsAlone() ? PurgeStage.Working : stage;
    }

    public void Dispose()
    {
        lock (_closing)
        {
            _isDisposed = true;
            Close();
        }
    }

    private void Reopen(LogIndex checkpoint)
    {
        lock (_closing)
        {
            if (_isDisposed) return;

            var next = Open(checkpoint);
            Close();
            (_database, _folder, _reader, _puts, _reclaimer, _backlog) =
                (next._database, next._folder, next._reader, next._puts, next._reclaimer, next._backlog);
        }
    }

    private void Close()
    {
        _reclaimer.Dispose();
        _reader.Dispose();
        _puts.Dispose();
        _database.Dispose();
    }

    // Checks for disposal here, because the database still accepts calls while a view keeps it open.
    private void WritePuts()
    {
        ObjectDisposedException.ThrowIf(_isDisposed, this);
        _puts.Write();
    }
}
