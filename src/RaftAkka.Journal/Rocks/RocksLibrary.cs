using System.Reflection;
using System.Runtime.InteropServices;
using RaftAkka.Platform;
using RaftAkka.Protocol.Engines;
using static RaftAkka.Persistence.Rocks.RocksNative;

namespace RaftAkka.Persistence.Rocks;

/// <summary>
/// The native library, and the options that all databases of the process share. They are never destroyed.
/// </summary>
internal sealed class RocksLibrary
{
    /// <summary>The size at which a table ends.</summary>
    public const int TableBytes = 64 * 1024 * 1024;

    /// <summary>The size at which a memtable is flushed. Two column families get half each.</summary>
    public const int MemtableBytes = 32 * 1024 * 1024;

    /// <summary>The name of the setting that limits the open tables of a database.</summary>
    public const string OpenTables = "max_open_files";

    private const int Never = 1_000_000;

    // Dirty pages go to the disk in such steps. One large sync would delay the syncs of the Raft log.
    private const int SyncBytes = 1024 * 1024;

    private const byte ForceOptimized = 3;

    // When a view ends, RocksDB would rewrite each table that was moved to the last level, to reset its
    // sequence numbers. The delay is in seconds.
    private const string KeepMovedTables = "bottommost_file_compaction_delay=2000000000";

    // Among ascending keys, the search for an older key ends at once. So a filter would only slow the puts.
    private const string NoMemtableFilter = "memtable_prefix_bloom_size_ratio=0";

    private static readonly string[] Settings =
    [
        "create_if_missing=true",

        // RocksDB never delays or stops a write, because reads would wait behind it. The servers limit the
        // backlog instead: see PendingWork.
        $"level0_slowdown_writes_trigger={Never}", $"level0_stop_writes_trigger={Never}",
        "soft_pending_compaction_bytes_limit=0", "hard_pending_compaction_bytes_limit=0",
        $"max_write_buffer_number={Never}",

        // Memory: three memtables for each working copy, and one cache that also holds indexes and filters.
        // Those are partitioned, so a read needs only small parts of them.
        $"write_buffer_size={MemtableBytes}",
        """
        block_based_table_factory={
          block_cache={capacity=64M;num_shard_bits=2;high_pri_pool_ratio=0.5};block_size=8K;format_version=6;
          cache_index_and_filter_blocks=true;pin_top_level_index_and_filter=true;
          index_type=kTwoLevelIndexSearch;partition_filters=true;filter_policy=bloomfilter:10:false}
        """,

        // Tables are opened on demand, so a large state opens as fast as a small one.
        $"{OpenTables}={OpenTablesUpTo(1024)}", "table_cache_numshardbits=2",
        "skip_stats_update_on_db_open=true", "max_file_opening_threads=1",

        // One thread flushes and one compacts.
        "max_background_jobs=2",
        $"target_file_size_base={TableBytes}", "compression=kLZ4Compression", $"bytes_per_sync={SyncBytes}",

        // A flushed table has all kinds of keys, so it overlaps the whole next level, which is therefore
        // small. From there on, each first byte has its own tables. Those of ascending keys, such as events,
        // then overlap nothing, and move to the last level without another rewrite.
        "max_bytes_for_level_base=96M",
        "sst_partitioner_factory={id=SstPartitionerFixedPrefixFactory;length=1}",

        // Their bytes are to decide when flushed tables are compacted. By their number, a backlog would
        // always come first, and the next level would grow, and be rewritten each time.
        "level0_file_num_compaction_trigger=16",

        // One thread writes. The first read after a deleted range sorts all such ranges of the memtable.
        "allow_concurrent_memtable_write=false", "memtable_max_range_deletions=1000",

        // A filter saves most reads the search of the memtables. Keys with one first byte often ascend, so an
        // insert begins where the last of them ended.
        "memtable_prefix_bloom_size_ratio=0.01", "memtable_whole_key_filtering=true",
        "memtable_insert_with_hint_prefix_extractor=rocksdb.FixedPrefix.1",

        // A working copy is deleted when it closes, and each checkpoint copies the manifest.
        "avoid_flush_during_shutdown=true", "allow_fallocate=false", "max_manifest_file_size=1M",
        "info_log_level=WARN_LEVEL", "max_log_file_size=1M", "keep_log_file_num=2",
        "stats_dump_period_sec=0", "stats_persist_period_sec=0",
    ];

    private static RocksLibrary? _loaded;
    private static object? _loading;

    private RocksLibrary()
    {
        var library = Load([Library, $"{Library}-musl"]);
        NativeLibrary.SetDllImportResolver(Own, (name, _, _) => name == Library ? library : 0);

        const string Uncached = "block_based_table_factory={no_block_cache=true};max_open_files=20;"
            + "table_cache_numshardbits=0;skip_stats_update_on_db_open=true;max_file_opening_threads=1";
        Options = Parse(string.Join(';', Settings));
        var changes = ChangesForTwoFamilies.Select(change => $"{change.Key}={change.Value}")
            .Append($"{OpenTables}={OpenTablesOfTwoFamilies}");
        FirstOfTwoFamilies = Parse(string.Join(';', changes), basis: Options);
        SecondFamily = Parse($"{KeepMovedTables};{NoMemtableFilter}", basis: FirstOfTwoFamilies);
        (UncachedReads, DirectReads) = (Parse(Uncached), Parse($"{Uncached};use_direct_reads=true"));

        rocksdb_writeoptions_disable_WAL(WithoutWal = rocksdb_writeoptions_create(), 1);
        rocksdb_flushoptions_set_allow_write_stall(FlushAtOnce = rocksdb_flushoptions_create(), 1);
        rocksdb_ingestexternalfileoptions_set_move_files(
            MoveTables = rocksdb_ingestexternalfileoptions_create(), 1);
        rocksdb_envoptions_set_bytes_per_sync(TableWriting = rocksdb_envoptions_create(), SyncBytes);
        rocksdb_livefiles_storage_info_options_set_wal_size_for_flush(
            ListWithoutFlush = rocksdb_livefiles_storage_info_options_create(), ulong.MaxValue);
        MergeLevels = rocksdb_compactoptions_create();
        rocksdb_compactoptions_set_bottommost_level_compaction(
            RewriteLastLevel = rocksdb_compactoptions_create(), ForceOptimized);
    }

    /// <exception cref="StorageException">The library does not load. The next call tries again.</exception>
    public static RocksLibrary Instance =>
        LazyInitializer.EnsureInitialized(ref _loaded, ref _loading, static () => new RocksLibrary());

    /// <summary>What both column families of a database set differently, if it has two.</summary>
    public static IReadOnlyDictionary<string, string> ChangesForTwoFamilies { get; } =
        new Dictionary<string, string>
        {
            ["write_buffer_size"] = $"{MemtableBytes / 2}",

            // Without the ascending keys, flushed tables are small, so their number decides.
            ["level0_file_num_compaction_trigger"] = "8",
        };

    /// <summary>
    /// A table that is only moved keeps the size of its memtable, a quarter of <see cref="TableBytes"/>. An
    /// open table takes a few KiB, and a read that has to open its table takes many times as long.
    /// </summary>
    public static long OpenTablesOfTwoFamilies { get; } = OpenTablesUpTo(4096);

    public nint Options { get; }

    /// <summary>With <see cref="ChangesForTwoFamilies"/>, and with the same cache.</summary>
    public nint FirstOfTwoFamilies { get; }

    /// <summary>The same for the family of <see cref="AscendingKeys"/>.</summary>
    public nint SecondFamily { get; }

    /// <summary>For the scrub, to which a cached block would hide the damage of its file.</summary>
    public nint UncachedReads { get; }

    /// <summary>The same without the kernel's cache.</summary>
    public nint DirectReads { get; }

    public nint WithoutWal { get; }

    public nint FlushAtOnce { get; }

    public nint MoveTables { get; }

    public nint TableWriting { get; }

    public nint ListWithoutFlush { get; }

    /// <summary>Rewrites only those tables of the last level that overlap others.</summary>
    public nint MergeLevels { get; }

    /// <summary>Otherwise a compaction may just move a table down, with its deleted keys.</summary>
    public nint RewriteLastLevel { get; }

    private static Assembly Own => typeof(RocksLibrary).Assembly;

    /// <summary>Like <see cref="Options"/>, with a cache that has no block of any table yet.</summary>
    public static RocksHandle CreateOptions() =>
        new(Parse(string.Join(';', Settings)), rocksdb_options_destroy);

    // They have to fit into the file descriptors that clients leave. RocksDB needs at least 20.
    private static long OpenTablesUpTo(int most) => Math.Clamp(LibC.OpenFilesMax() / 16, 20, most);

    private static nint Parse(string settings, nint? basis = null)
    {
        var options = rocksdb_options_create();
        rocksdb_get_options_from_string(basis ?? options, settings, options, out var error);
        StorageErrors.Check(error, "configure", "RocksDB");
        return options;
    }

    /// <summary>Loads the first library that fits this system.</summary>
    public static nint Load(string[] names)
    {
        List<Exception> failures = [];
        foreach (var name in names)
        {
            try
            {
                return NativeLibrary.Load(name, Own, DllImportSearchPath.AssemblyDirectory);
            }
            catch (Exception failure) when (failure is DllNotFoundException or BadImageFormatException)
            {
                failures.Add(failure);
            }
        }

        throw new StorageException(
            $"RocksDB's native library does not load on {RuntimeInformation.RuntimeIdentifier}. A server "
            + "needs Linux (glibc 2.34 or later, or musl) or macOS on x64 or Arm64, or Windows on x64, and "
            + "the library among the application's files. Clients do not need it. The system says: "
            + failures[0].Message.TrimEnd().TrimEnd('.'),
            failures[0]);
    }
}
