using RaftAkka.Protocol.Engines;
using static RaftAkka.Persistence.Rocks.RocksNative;

namespace RaftAkka.Persistence.Rocks;

/// <summary>Reads a database, and keeps it open.</summary>
internal sealed unsafe class RocksReader : IStateView
{
    private readonly Database _database;
    private readonly nint _db;
    private readonly nint _snapshot;
    private readonly RocksHandle _options;
    private volatile bool _isDisposed;

    /// <param name="database">The database.</param>
    /// <param name="isFrozen">Whether later writes stay hidden.</param>
    public RocksReader(Database database, bool isFrozen)
    {
        using var db = database.Handle.Use();
        (_database, _db) = (database, db.Pointer);
        _snapshot = isFrozen ? rocksdb_create_snapshot(database.Handle) : 0;
        _options = new RocksHandle(CreateOptions(), Destroy, database.Handle);
    }

    public byte[]? Find(ReadOnlySpan<byte> key)
    {
        using var options = Use();
        using var value = new PinnedValue(this, options.Pointer, key);
        return value.Exists ? value.Bytes.ToArray() : null;
    }

    /// <summary>The length of a key's value; null if there is none.</summary>
    public int? FindLength(ReadOnlySpan<byte> key)
    {
        using var options = Use();
        using var value = new PinnedValue(this, options.Pointer, key);
        return value.Exists ? value.Bytes.Length : null;
    }

    public IStateCursor Scan(ReadOnlySpan<byte> from, ReadOnlySpan<byte> before, bool descending = false)
    {
        using var usage = Use();
        return new RocksCursor(new(_db, CreateOptions(), _options, _database), from, before, descending);
    }

    public void Dispose()
    {
        _isDisposed = true;
        _options.Dispose();
    }

    private RocksHandle.Usage Use()
    {
        ObjectDisposedException.ThrowIf(_isDisposed, this);
        return _options.Use();
    }

    private nint CreateOptions()
    {
        var options = rocksdb_readoptions_create();
        if (_snapshot != 0) rocksdb_readoptions_set_snapshot(options, _snapshot);
        return options;
    }

    private void Destroy(nint options)
    {
        rocksdb_readoptions_destroy(options);
        if (_snapshot != 0) rocksdb_release_snapshot(_db, _snapshot);
    }

    private readonly ref struct PinnedValue
    {
        private readonly nint _slice;

        public PinnedValue(RocksReader reader, nint options, ReadOnlySpan<byte> key)
        {
            _slice = rocksdb_get_pinned(reader._db, options, key, key.Length, out var error);
            StorageErrors.Check(error, "read", reader._database.Location);
        }

        public bool Exists => _slice != 0;

        public ReadOnlySpan<byte> Bytes =>
            new(rocksdb_pinnableslice_value(_slice, out var bytes), (int)bytes);

        public void Dispose()
        {
            if (Exists) rocksdb_pinnableslice_destroy(_slice);
        }
    }
}
