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
    private int _bytes;

    public void Put(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        lock (_lock)
        {
            var bytes = 1 + key.Length + value.Length;
            if (_bytes + bytes > BytesMax) Write();
            if (bytes > BytesMax)
            {
                database.Put(key, value);
                return;
            }

            var family = database.Families.Of(key);
            rocksdb_writebatch_put_cf(_batch, family, key, key.Length, value, value.Length);
            _bytes += bytes;
        }
    }

    /// <summary>Writes the collected puts. After a failure they stay in the batch.</summary>
    public void Write()
    {
        lock (_lock)
        {
            if (_bytes == 0) return;
            rocksdb_write(database.Handle, RocksLibrary.Instance.WithoutWal, _batch, out var error);
            StorageErrors.Check(error, "write to", database.Location);
            rocksdb_writebatch_clear(_batch);
            _bytes = 0;
        }
    }

    public void Dispose() => _batch.Dispose();
}
