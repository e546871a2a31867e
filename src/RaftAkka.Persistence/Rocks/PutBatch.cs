using static RaftAkka.Persistence.Rocks.RocksNative;

namespace RaftAkka.Persistence.Rocks;

/// <summary>Collects small puts, because each write of RocksDB costs as much as several keys.</summary>
internal sealed class PutBatch(Database database) : IDisposable
{
    private const int BytesMax = 64 * 1024;

    // A put uses the handle of its column family, so the batch keeps the database open.
    private readonly RocksHandle _batch =
        new(rocksdb_writebatch_create(), rocksdb_writebatch_destroy, database.Handle);

    // A flush writes the batch from another thread.
    private readonly Lock _lock = new();
    private readonly UnsortedPuts _unsorted = new();
    private int _bytes;

    public void Put(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        lock (_lock)
        {
            var family = database.Families.Of(key);
            if (key.Length + value.Length >= BytesMax)
            {
                Write();
                database.Put(key, value);
            }
            else if (family == database.Families.Default)
            {
                if (_unsorted.IsFull) Write();
                _unsorted.Add(key, value);
            }
            else
            {
                // The keys of the other family ascend already.
                if (_bytes >= BytesMax) WriteBatch();
                AddToBatch(family, key, value);
            }
        }
    }

    /// <summary>Writes the collected puts. After a failure they stay in the batch.</summary>
    public void Write()
    {
        lock (_lock)
        {
            if (!_unsorted.IsEmpty)
                _unsorted.MoveTo((key, value) => AddToBatch(database.Families.Default, key, value));
            WriteBatch();
        }
    }

    public void Dispose() => _batch.Dispose();

    private void AddToBatch(nint family, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        rocksdb_writebatch_put_cf(_batch, family, key, key.Length, value, value.Length);
        _bytes += 1 + key.Length + value.Length;
    }

    private void WriteBatch()
    {
        if (_bytes == 0) return;

        rocksdb_write(database.Handle, RocksLibrary.Instance.WithoutWal, _batch, out var error);
        StorageErrors.Check(error, "write to", database.Location);
        rocksdb_writebatch_clear(_batch);
        _bytes = 0;
    }
}
