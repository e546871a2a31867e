using System.Globalization;
using System.Runtime.InteropServices;
using RaftAkka.Platform;
using RaftAkka.Protocol.Engines;
using static RaftAkka.Persistence.Rocks.RocksNative;

namespace RaftAkka.Persistence.Rocks;

/// <summary>A RocksDB database without a write-ahead log. It closes after its last reader.</summary>
internal sealed unsafe class Database : IDisposable
{
    private const byte InMemtablesAndTables = 3;

    private readonly RocksLibrary _library = RocksLibrary.Instance;
    private volatile ColumnFamilies _families;

    private Database(string path, nint db, ColumnFamilies families, IDisposable? folder)
    {
        (Location, _families) = (path, families);
        Handle = new RocksHandle(db, pointer =>
        {
            OpenDatabases.Close(pointer, _families.All);
            folder?.Dispose();
        });
    }

    public string Location { get; }

    public RocksHandle Handle { get; }

    public ColumnFamilies Families => _families;

    public DeletedRanges DeletedRanges { get; } = new();

    /// <summary>The number of the last write.</summary>
    public long Sequence => rocksdb_get_latest_sequence_number(Handle);

    /// <summary>The last write that the oldest view sees; null without views.</summary>
    public long? OldestViewSequence =>
        Property("rocksdb.num-snapshots") == 0 ? null : Property("rocksdb.oldest-snapshot-sequence");

    public long TableBytes => SumOf("rocksdb.live-sst-files-size");

    public PendingWork PendingWork => new(
        MostTablesOfLevel0(), SumOf("rocksdb.estimate-pending-compaction-bytes"),
        SumOf("rocksdb.cur-size-all-mem-tables"));

    /// <summary>Whether a flush or a compaction runs, or is due.</summary>
    public bool HasBackgroundWork => SumOf("rocksdb.num-immutable-mem-table") > 0
        || SumOf("rocksdb.compaction-pending") > 0 || Property("rocksdb.num-running-compactions") > 0;

    /// <summary>The free space of its disk; the maximum if the system does not tell.</summary>
    public long FreeBytes => DiskSpace.FreeBytesIn(Location) ?? long.MaxValue;

    /// <summary>Creates an empty database.</summary>
    /// <param name="path">Its directory.</param>
    /// <param name="folder">Disposed after the database has closed.</param>
    /// <param name="options">By default, those that all databases share.</param>
    public static Database Create(string path, IDisposable folder, nint? options = null) =>
        Open(path, range: null, [options ?? RocksLibrary.Instance.Options], folder);

    /// <summary>Opens a database for writing.</summary>
    /// <param name="path">Its directory.</param>
    /// <param name="folder">Disposed after the database has closed.</param>
    public static Database Open(string path, IDisposable folder)
    {
        var (library, range) = (RocksLibrary.Instance, ColumnFamilies.RangeIn(path));
        nint[] options =
            range is null ? [library.Options] : [library.FirstOfTwoFamilies, library.SecondFamily];
        return Open(path, range, options, folder);
    }

    /// <summary>Opens a database without a change to its directory.</summary>
    public static Database OpenToRead(string path, nint options) =>
        Open(path, ColumnFamilies.RangeIn(path), [options, options], folder: null);

    /// <summary>Adds the second column family, for a range in which the database has no key.</summary>
    public void AddFamily(FamilyRange range)
    {
        using var usage = Handle.Use();
        var family =
            rocksdb_create_column_family(Handle, _library.SecondFamily, range.ToString(), out var error);
        StorageErrors.Check(error, "add a column family to", Location);
        _families = new ColumnFamilies([_families.Default, family], range);

        var changes = RocksLibrary.ChangesForTwoFamilies;
        rocksdb_set_options_cf(
            Handle, _families.Default, changes.Count, [.. changes.Keys], [.. changes.Values], out error);
        StorageErrors.Check(error, "configure", Location);
        rocksdb_set_db_options(
            Handle, 1, [RocksLibrary.OpenTables], [$"{RocksLibrary.OpenTablesOfTwoFamilies}"], out error);
        StorageErrors.Check(error, "configure", Location);
    }

    public void Put(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        rocksdb_put_cf(
            Handle, _library.WithoutWal, _families.Of(key), key, key.Length, value, value.Length,
            out var error);
        StorageErrors.Check(error, "write to", Location);
    }

    public void Delete(ReadOnlySpan<byte> key)
    {
        rocksdb_delete_cf(Handle, _library.WithoutWal, _families.Of(key), key, key.Length, out var error);
        StorageErrors.Check(error, "write to", Location);
    }

    public void DeleteRange(ReadOnlySpan<byte> from, ReadOnlySpan<byte> before)
    {
        foreach (var family in _families.Within(from, before))
        {
            rocksdb_delete_range_cf(
                Handle, _library.WithoutWal, family, from, from.Length, before, before.Length, out var error);
            StorageErrors.Check(error, "write to", Location);
        }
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
            long sum = 0;
            foreach (var family in _families.Within(from, before))
            {
                rocksdb_approximate_sizes_cf_with_flags(
                    Handle, family, 1, &lower, lowerBytes, &upper, upperBytes, InMemtablesAndTables,
                    out var bytes, out var error);
                StorageErrors.Check(error, "read", Location);
                sum += bytes;
            }

            return sum;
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

    /// <summary>
    /// Writes the memtables to durable tables, one family after the other. So the tables only hold one state
    /// of all families if nothing is written meanwhile.
    /// </summary>
    public void Flush()
    {
        foreach (var family in _families.All)
        {
            rocksdb_flush_cf(Handle, _library.FlushAtOnce, family, out var error);
            StorageErrors.Check(error, "flush", Location);
        }
    }

    /// <summary>Merges all levels into the last, which drops deleted data; by default for all keys.</summary>
    /// <returns>False if a flush or compaction has failed meanwhile.</returns>
    public bool TryCompact(ReadOnlySpan<byte> from = default, ReadOnlySpan<byte> to = default) =>
        TryCompact(_families.All, from, to);

    /// <summary>The same for all keys of the default family. The second family keeps its tables.</summary>
    public bool TryCompactDefaultFamily() => TryCompact([_families.Default], from: [], to: []);

    /// <summary>Waits until the running compactions have ended. Writes and flushes continue.</summary>
    public void WaitForCompactions()
    {
        using var usage = Handle.Use();
        rocksdb_pause_background_work(Handle, out var error);
        StorageErrors.Check(error, "compact", Location);
        rocksdb_continue_background_work(Handle, out error);
        StorageErrors.Check(error, "compact", Location);
    }

    /// <summary>Ends a running <c>TryCompact</c>, and all later ones.</summary>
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

    public void Dispose() => Handle.Dispose();

    // The options are those of each family. A database without a folder of its own is only read.
    private static Database Open(string path, FamilyRange? range, nint[] options, IDisposable? folder)
    {
        var names = ColumnFamilies.NamesFor(range);
        var handles = new nint[names.Length];
        var opened = OpenDatabases.Open(path, () =>
        {
            var db = folder is null
                ? rocksdb_open_for_read_only_column_families(
                    options[0], path, names.Length, names, options, handles, 0, out var error)
                : rocksdb_open_column_families(
                    options[0], path, names.Length, names, options, handles, out error);
            StorageErrors.Check(error, "open", path);
            return db;
        });
        return new Database(path, opened, new ColumnFamilies(handles, range), folder);
    }

    private bool TryCompact(ReadOnlySpan<nint> families, ReadOnlySpan<byte> from, ReadOnlySpan<byte> to)
    {
        var errors = Property("rocksdb.background-errors");
        foreach (var family in families)
        {
            // RocksDB never cleans the second family's last level by itself: see KeepMovedTables.
            var onlyMerges = from.IsEmpty && family == _families.Default;
            var options = onlyMerges ? _library.MergeLevels : _library.RewriteLastLevel;
            rocksdb_compact_range_cf_opt(Handle, family, options, from, from.Length, to, to.Length);
        }

        return Property("rocksdb.background-errors") == errors;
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

    // A read only searches the tables of one family.
    private long MostTablesOfLevel0()
    {
        long most = 0;
        foreach (var family in _families.All)
            most = Math.Max(most, NumberInText("rocksdb.num-files-at-level0", family));
        return most;
    }

    private long NumberInText(string property, nint family)
    {
        var value = rocksdb_property_value_cf(Handle, family, property);
        var text = Marshal.PtrToStringUTF8(value);
        rocksdb_free(value);
        return long.Parse(
            text ?? throw new InvalidOperationException($"RocksDB has no property {property}"),
            CultureInfo.InvariantCulture);
    }

    private long SumOf(string property)
    {
        long sum = 0;
        foreach (var family in _families.All) sum += Property(property, family);
        return sum;
    }

    // The default family also has the properties of the whole database.
    private long Property(string name) => Property(name, _families.Default);

    private long Property(string name, nint family) =>
        rocksdb_property_int_cf(Handle, family, name, out var value) == 0
            ? value
            : throw new InvalidOperationException($"RocksDB has no property {name}");
}
