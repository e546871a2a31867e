using System.Globalization;
using System.Runtime.InteropServices;
using RaftAkka.Platform;
using RaftAkka.Protocol.Engines;
using static RaftAkka.Persistence.Rocks.RocksNative;

namespace RaftAkka.Persistence.Rocks;

/// <summary>
/// A RocksDB database with one column family and no write-ahead log. It closes after its last reader.
/// </summary>
internal sealed unsafe class Database : IDisposable
{
    private const byte InMemtablesAndTables = 3;

    private readonly RocksLibrary _library = RocksLibrary.Instance;
    private readonly RocksHandle _family;

    private Database(string path, nint db, IDisposable? folder)
    {
        Location = path;
        Handle = new RocksHandle(db, pointer =>
        {
            OpenDatabases.Close(pointer);
            folder?.Dispose();
        });
        _family = new RocksHandle(
            rocksdb_get_default_column_family_handle(Handle), rocksdb_column_family_handle_destroy, Handle);
    }

    public string Location { get; }

    public RocksHandle Handle { get; }

    public DeletedRanges DeletedRanges { get; } = new();

    /// <summary>The number of the last write.</summary>
    public long Sequence => rocksdb_get_latest_sequence_number(Handle);

    /// <summary>The last write that the oldest view sees; null without views.</summary>
    public long? OldestViewSequence =>
        Property("rocksdb.num-snapshots") == 0 ? null : Property("rocksdb.oldest-snapshot-sequence");

    public long TableBytes => Property("rocksdb.live-sst-files-size");

    public PendingWork PendingWork => new(
        NumberInText("rocksdb.num-files-at-level0"), Property("rocksdb.estimate-pending-compaction-bytes"),
        Property("rocksdb.cur-size-all-mem-tables"));

    /// <summary>Whether a flush or a compaction runs, or is due.</summary>
    public bool HasBackgroundWork => Property("rocksdb.num-immutable-mem-table") > 0
        || Property("rocksdb.compaction-pending") > 0 || Property("rocksdb.num-running-compactions") > 0;

    /// <summary>The free space of its disk; the maximum if the system does not tell.</summary>
    public long FreeBytes => DiskSpace.FreeBytesIn(Location) ?? long.MaxValue;

    /// <summary>Opens or creates a database for writing.</summary>
    /// <param name="path">Its directory.</param>
    /// <param name="folder">Disposed after the database has closed.</param>
    public static Database Open(string path, IDisposable folder) => new(path, OpenDatabases.Open(path, () =>
    {
        var db = rocksdb_open(RocksLibrary.Instance.Options, path, out var error);
        StorageErrors.Check(error, "open", path);
        return db;
    }), folder);

    /// <summary>Opens a database without a change to its directory.</summary>
    public static Database OpenToRead(string path, nint options) => new(path, OpenDatabases.Open(path, () =>
    {
        var db = rocksdb_open_for_read_only(options, path, 0, out var error);
        StorageErrors.Check(error, "open", path);
        return db;
    }), null);

    public void Put(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        rocksdb_put(Handle, _library.WithoutWal, key, key.Length, value, value.Length, out var error);
        StorageErrors.Check(error, "write to", Location);
    }

    public void Delete(ReadOnlySpan<byte> key)
    {
        rocksdb_delete(Handle, _library.WithoutWal, key, key.Length, out var error);
        StorageErrors.Check(error, "write to", Location);
    }

    public void DeleteRange(ReadOnlySpan<byte> from, ReadOnlySpan<byte> before)
    {
        rocksdb_delete_range_cf(
            Handle, _library.WithoutWal, _family, from, from.Length, before, before.Length, out var error);
        StorageErrors.Check(error, "write to", Location);
    }

    /// <summary>
    /// Does what RocksDB only does for a write: it starts the flush of a full memtable, and reports that a
    /// flush or a compaction has failed.
    /// </summary>
    public void WriteNothing()
    {
        using var batch = new RocksHandle(rocksdb_writebatch_create(), rocksdb_writebatch_destroy);
        rocksdb_write(Handle, _library.WithoutWal, batch, out var error);
        StorageErrors.Check(error, "write to", Location);
    }

    /// <summary>Estimates the size of a range from the indexes.</summary>
    public long EstimateBytes(ReadOnlySpan<byte> from, ReadOnlySpan<byte> before)
    {
        fixed (byte* first = from, last = before)
        {
            byte* lower = first, upper = last;
            nint lowerBytes = from.Length, upperBytes = before.Length;
            rocksdb_approximate_sizes_cf_with_flags(
                Handle, _family, 1, &lower, lowerBytes, &upper, upperBytes, InMemtablesAndTables,
                out var bytes, out var error);
            StorageErrors.Check(error, "read", Location);
            return bytes;
        }
    }

    /// <summary>The first key of each table.</summary>
    public IReadOnlyList<byte[]> FirstKeys()
    {
        using var tables = new RocksHandle(rocksdb_livefiles(Handle), rocksdb_livefiles_destroy);
        List<byte[]> keys = [];
        for (var index = 0; index < rocksdb_livefiles_count(tables); index++)
        {
            var key = rocksdb_livefiles_smallestkey(tables, index, out var bytes);
            keys.Add(new ReadOnlySpan<byte>(key, (int)bytes).ToArray());
        }

        return keys;
    }

    /// <summary>Reads every block of every table but its filters, without decoding it.</summary>
    public void VerifyChecksums()
    {
        rocksdb_verify_checksum(Handle, out var error);
        StorageErrors.Check(error, "verify", Location);
    }

    /// <summary>Writes the memtables to durable tables.</summary>
    public void Flush()
    {
        rocksdb_flush(Handle, _library.FlushAtOnce, out var error);
        StorageErrors.Check(error, "flush", Location);
    }

    /// <summary>Merges all levels into the last, which drops deleted data; by default for all keys.</summary>
    /// <returns>False if a flush or compaction has failed meanwhile.</returns>
    public bool TryCompact(ReadOnlySpan<byte> from = default, ReadOnlySpan<byte> to = default)
    {
        var errors = Property("rocksdb.background-errors");
        if (from.IsEmpty) rocksdb_compact_range(Handle, 0, 0, 0, 0);
        else rocksdb_compact_range_opt(Handle, _library.RewriteLastLevel, from, from.Length, to, to.Length);
        return Property("rocksdb.background-errors") == errors;
    }

    /// <summary>Ends a running <see cref="TryCompact"/>, and all later ones.</summary>
    public void CancelCompactions() => rocksdb_disable_manual_compaction(Handle);

    /// <summary>Moves a finished table into the database.</summary>
    public void Ingest(string table)
    {
        rocksdb_ingest_external_file(Handle, [table], 1, _library.MoveTables, out var error);
        StorageErrors.Check(error, "import into", Location);
    }

    /// <summary>Runs work on the files of the flushed state, which no compaction deletes meanwhile.</summary>
    public T WithFiles<T>(Func<IReadOnlyList<CheckpointFile>, T> work)
    {
        // Closing deletes the directory.
        using var usage = Handle.Use();
        rocksdb_disable_file_deletions(Handle, out var error);
        StorageErrors.Check(error, "list", Location);
        try
        {
            return work(ListFiles());
        }
        finally
        {
            rocksdb_enable_file_deletions(Handle, out error);
            StorageErrors.Check(error, "list", Location);
        }
    }

    public void Dispose()
    {
        _family.Dispose();
        Handle.Dispose();
    }

    private List<CheckpointFile> ListFiles()
    {
        var files = rocksdb_get_livefiles_storage_info(Handle, _library.ListWithoutFlush, out var error);
        StorageErrors.Check(error, "list", Location);
        List<CheckpointFile> list = [];
        for (nint index = 0; index < rocksdb_livefiles_storage_info_count(files); index++)
        {
            var name =
                Marshal.PtrToStringUTF8(rocksdb_livefiles_storage_info_relative_filename(files, index));
            list.Add(new CheckpointFile(name!, rocksdb_livefiles_storage_info_size(files, index)));
        }

        rocksdb_livefiles_storage_info_destroy(files);
        return list;
    }

    private long NumberInText(string property)
    {
        var value = rocksdb_property_value(Handle, property);
        var text = Marshal.PtrToStringUTF8(value);
        rocksdb_free(value);
        return long.Parse(
            text ?? throw new InvalidOperationException($"RocksDB has no property {property}"),
            CultureInfo.InvariantCulture);
    }

    private long Property(string name) => rocksdb_property_int(Handle, name, out var value) == 0
        ? value
        : throw new InvalidOperationException($"RocksDB has no property {name}");
}
