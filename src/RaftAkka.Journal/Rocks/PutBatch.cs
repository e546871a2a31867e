using System.Collections;
using static RaftAkka.Persistence.Rocks.RocksNative;

namespace RaftAkka.Persistence.Rocks;

/// <summary>
/// Collects small puts, because each write of RocksDB costs as much as several keys. Those of the default
/// column family go through a <see cref="PutSorter"/> first.
/// </summary>
internal sealed class PutBatch(Database database) : IDisposable
{
    // A put or a batch of this size is worth a write of its own.
    private const int LargeBytes = 64 * 1024;

    // A false match ends a batch. With two bits for a key, one comes after about 1,500 commands.
    private const int FilterBits = 256 * 1024;

    // A put uses the handle of its column family, so the batch keeps the database open.
    private readonly RocksHandle _batch =
        new(rocksdb_writebatch_create(), rocksdb_writebatch_destroy, database.Handle);

    // A flush writes the batch from another thread.
    private readonly Lock _lock = new();
    private readonly PutSorter _sorter = new();

    // A Bloom filter of the unwritten keys of the default family. The list makes it cheap to clear a few.
    private readonly BitArray _filter = new(FilterBits);
    private readonly List<(int First, int Second)> _setBits = [];
    private int _bytes;

    public void Put(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        lock (_lock)
        {
            var family = database.Families.Of(key);
            if (key.Length + value.Length >= LargeBytes)
            {
                Write();
                database.Put(key, value);
            }
            else if (family == database.Families.Default)
            {
                if (_sorter.IsFull) Write();
                _sorter.Add(key, value);
                var bits = BitsOf(key);
                _filter[bits.First] = _filter[bits.Second] = true;
                _setBits.Add(bits);
            }
            else
            {
                // The keys of the other family ascend already.
                if (_bytes >= LargeBytes) WriteBatch();
                AddToBatch(family, key, value);
            }
        }
    }

    /// <summary>Writes the collected puts. After a failure they stay in the batch.</summary>
    public void Write()
    {
        lock (_lock)
        {
            if (!_sorter.IsEmpty)
                _sorter.MoveTo((key, value) => AddToBatch(database.Families.Default, key, value));
            WriteBatch();
            foreach (var (first, second) in _setBits) _filter[first] = _filter[second] = false;
            _setBits.Clear();
        }
    }

    /// <summary>
    /// Writes the collected puts if one of them may have this key. A machine that looks up a new key for each
    /// command would otherwise never collect more than that command's puts.
    /// </summary>
    public void WriteBeforeFind(ReadOnlySpan<byte> key)
    {
        var (first, second) = BitsOf(key);
        lock (_lock)
        {
            var isInFilter = _filter[first] && _filter[second];
            if (isInFilter || database.Families.Of(key) != database.Families.Default) Write();
        }
    }

    public void Dispose() => _batch.Dispose();

    private static (int First, int Second) BitsOf(ReadOnlySpan<byte> key)
    {
        var hash = default(HashCode);
        hash.AddBytes(key);
        var code = hash.ToHashCode();
        return (code & (FilterBits - 1), HashCode.Combine(code) & (FilterBits - 1));
    }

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
