using System.Runtime.InteropServices;

namespace RaftAkka.Persistence.Rocks;

/// <summary>
/// The functions of RocksDB's <c>c.h</c> that the engine uses, in the native library of the package RocksDB.
/// That package's own classes emit code for 2,000 functions at each start, search the current directory for
/// the library, and do not keep a database open for its iterators.
/// </summary>
internal static unsafe partial class RocksNative
{
    public const string Library = "rocksdb";

    [LibraryImport(Library)]
    public static partial nint rocksdb_options_create();

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    public static partial void rocksdb_get_options_from_string(
        nint from, string text, nint to, out nint error);

    [LibraryImport(Library)]
    public static partial void rocksdb_free(nint memory);

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    public static partial nint* rocksdb_list_column_families(
        nint options, string path, out nint count, out nint error);

    [LibraryImport(Library)]
    public static partial void rocksdb_list_column_families_destroy(nint* names, nint count);

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    public static partial nint rocksdb_open_column_families(
        nint options, string path, int count, string[] names, ReadOnlySpan<nint> optionsOfFamilies,
        Span<nint> families, out nint error);

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    public static partial nint rocksdb_open_for_read_only_column_families(
        nint options, string path, int count, string[] names, ReadOnlySpan<nint> optionsOfFamilies,
        Span<nint> families, byte failsOnWal, out nint error);

    [LibraryImport(Library)]
    public static partial void rocksdb_close(nint db);

    [LibraryImport(Library)]
    public static partial void rocksdb_cancel_all_background_work(nint db, byte waits);

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    public static partial int rocksdb_property_int_cf(
        RocksHandle db, nint family, string name, out long value);

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    public static partial nint rocksdb_property_value_cf(RocksHandle db, nint family, string name);

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    public static partial nint rocksdb_create_column_family(
        RocksHandle db, nint options, string name, out nint error);

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    public static partial void rocksdb_set_options_cf(
        RocksHandle db, nint family, int count, string[] names, string[] values, out nint error);

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    public static partial void rocksdb_set_db_options(
        RocksHandle db, int count, string[] names, string[] values, out nint error);

    [LibraryImport(Library)]
    public static partial void rocksdb_column_family_handle_destroy(nint family);

    [LibraryImport(Library)]
    public static partial nint rocksdb_writeoptions_create();

    [LibraryImport(Library)]
    public static partial void rocksdb_writeoptions_disable_WAL(nint options, int disables);

    [LibraryImport(Library)]
    public static partial void rocksdb_put_cf(
        RocksHandle db, nint options, nint family, ReadOnlySpan<byte> key, nint keyBytes,
        ReadOnlySpan<byte> value, nint valueBytes, out nint error);

    [LibraryImport(Library)]
    public static partial nint rocksdb_writebatch_create();

    [LibraryImport(Library)]
    public static partial void rocksdb_writebatch_put_cf(
        RocksHandle batch, nint family, ReadOnlySpan<byte> key, nint keyBytes, ReadOnlySpan<byte> value,
        nint valueBytes);

    [LibraryImport(Library)]
    public static partial void rocksdb_writebatch_clear(RocksHandle batch);

    [LibraryImport(Library)]
    public static partial void rocksdb_writebatch_destroy(nint batch);

    [LibraryImport(Library)]
    public static partial void rocksdb_write(RocksHandle db, nint options, RocksHandle batch, out nint error);

    [LibraryImport(Library)]
    public static partial void rocksdb_delete_cf(
        RocksHandle db, nint options, nint family, ReadOnlySpan<byte> key, nint keyBytes, out nint error);

    [LibraryImport(Library)]
    public static partial void rocksdb_delete_range_cf(
        RocksHandle db, nint options, nint family, ReadOnlySpan<byte> from, nint fromBytes,
        ReadOnlySpan<byte> before, nint beforeBytes, out nint error);

    [LibraryImport(Library)]
    public static partial void rocksdb_approximate_sizes_cf_with_flags(
        RocksHandle db, nint family, int ranges, byte** from, in nint fromBytes, byte** before,
        in nint beforeBytes, byte flags, out long bytes, out nint error);

    [LibraryImport(Library)]
    public static partial nint rocksdb_flushoptions_create();

    [LibraryImport(Library)]
    public static partial void rocksdb_flushoptions_set_allow_write_stall(nint options, byte allows);

    [LibraryImport(Library)]
    public static partial void rocksdb_options_destroy(nint options);

    [LibraryImport(Library)]
    public static partial nint rocksdb_livefiles(RocksHandle db);

    [LibraryImport(Library)]
    public static partial int rocksdb_livefiles_count(RocksHandle tables);

    [LibraryImport(Library)]
    public static partial byte* rocksdb_livefiles_smallestkey(RocksHandle tables, int index, out nint bytes);

    [LibraryImport(Library)]
    public static partial void rocksdb_livefiles_destroy(nint tables);

    [LibraryImport(Library)]
    public static partial void rocksdb_verify_checksum(RocksHandle db, out nint error);

    [LibraryImport(Library)]
    public static partial void rocksdb_flush_cf(RocksHandle db, nint options, nint family, out nint error);

    [LibraryImport(Library)]
    public static partial void rocksdb_compact_range_cf_opt(
        RocksHandle db, nint family, nint options, ReadOnlySpan<byte> from, nint fromBytes,
        ReadOnlySpan<byte> to, nint toBytes);

    [LibraryImport(Library)]
    public static partial nint rocksdb_compactoptions_create();

    [LibraryImport(Library)]
    public static partial void rocksdb_compactoptions_set_bottommost_level_compaction(nint options, byte how);

    [LibraryImport(Library)]
    public static partial void rocksdb_set_perf_level(int level);

    [LibraryImport(Library)]
    public static partial nint rocksdb_perfcontext_create();

    [LibraryImport(Library)]
    public static partial long rocksdb_perfcontext_metric(nint context, int metric);

    [LibraryImport(Library)]
    public static partial void rocksdb_disable_manual_compaction(RocksHandle db);

    [LibraryImport(Library)]
    public static partial void rocksdb_pause_background_work(RocksHandle db, out nint error);

    [LibraryImport(Library)]
    public static partial void rocksdb_continue_background_work(RocksHandle db, out nint error);

    [LibraryImport(Library)]
    public static partial long rocksdb_get_latest_sequence_number(RocksHandle db);

    [LibraryImport(Library)]
    public static partial nint rocksdb_create_snapshot(RocksHandle db);

    [LibraryImport(Library)]
    public static partial void rocksdb_release_snapshot(nint db, nint snapshot);

    [LibraryImport(Library)]
    public static partial nint rocksdb_readoptions_create();

    [LibraryImport(Library)]
    public static partial void rocksdb_readoptions_destroy(nint options);

    [LibraryImport(Library)]
    public static partial void rocksdb_readoptions_set_snapshot(nint options, nint snapshot);

    [LibraryImport(Library)]
    public static partial void rocksdb_readoptions_set_fill_cache(nint options, byte fills);

    [LibraryImport(Library)]
    public static partial void rocksdb_readoptions_set_iterate_lower_bound(
        nint options, byte* key, nint keyBytes);

    [LibraryImport(Library)]
    public static partial void rocksdb_readoptions_set_iterate_upper_bound(
        nint options, byte* key, nint keyBytes);

    [LibraryImport(Library)]
    public static partial nint rocksdb_get_pinned_cf(
        nint db, nint options, nint family, ReadOnlySpan<byte> key, nint keyBytes, out nint error);

    [LibraryImport(Library)]
    public static partial void rocksdb_batched_multi_get_cf(
        nint db, nint options, nint family, nint count, byte** keys, nint* keyBytes, nint* values,
        nint* errors, byte isSorted);

    [LibraryImport(Library)]
    public static partial byte* rocksdb_pinnableslice_value(nint slice, out nint bytes);

    [LibraryImport(Library)]
    public static partial void rocksdb_pinnableslice_destroy(nint slice);

    [LibraryImport(Library)]
    public static partial nint rocksdb_create_iterator_cf(nint db, nint options, nint family);

    [LibraryImport(Library)]
    public static partial void rocksdb_iter_destroy(nint iterator);

    [LibraryImport(Library)]
    public static partial void rocksdb_iter_seek_to_first(nint iterator);

    [LibraryImport(Library)]
    public static partial void rocksdb_iter_seek_to_last(nint iterator);

    [LibraryImport(Library)]
    public static partial void rocksdb_iter_next(nint iterator);

    [LibraryImport(Library)]
    public static partial void rocksdb_iter_prev(nint iterator);

    [LibraryImport(Library)]
    public static partial byte rocksdb_iter_valid(nint iterator);

    [LibraryImport(Library)]
    public static partial byte* rocksdb_iter_key(nint iterator, out nint bytes);

    [LibraryImport(Library)]
    public static partial byte* rocksdb_iter_value(nint iterator, out nint bytes);

    [LibraryImport(Library)]
    public static partial void rocksdb_iter_get_error(nint iterator, out nint error);

    [LibraryImport(Library)]
    public static partial void rocksdb_disable_file_deletions(RocksHandle db, out nint error);

    [LibraryImport(Library)]
    public static partial void rocksdb_enable_file_deletions(RocksHandle db, out nint error);

    [LibraryImport(Library)]
    public static partial nint rocksdb_livefiles_storage_info_options_create();

    [LibraryImport(Library)]
    public static partial void rocksdb_livefiles_storage_info_options_set_wal_size_for_flush(
        nint options, ulong bytes);

    [LibraryImport(Library)]
    public static partial nint rocksdb_get_livefiles_storage_info(
        RocksHandle db, nint options, out nint error);

    [LibraryImport(Library)]
    public static partial nint rocksdb_livefiles_storage_info_count(nint files);

    [LibraryImport(Library)]
    public static partial nint rocksdb_livefiles_storage_info_relative_filename(nint files, nint index);

    [LibraryImport(Library)]
    public static partial long rocksdb_livefiles_storage_info_size(nint files, nint index);

    [LibraryImport(Library)]
    public static partial void rocksdb_livefiles_storage_info_destroy(nint files);

    [LibraryImport(Library)]
    public static partial nint rocksdb_envoptions_create();

    [LibraryImport(Library)]
    public static partial void rocksdb_envoptions_set_bytes_per_sync(nint options, long bytes);

    [LibraryImport(Library)]
    public static partial nint rocksdb_sstfilewriter_create(nint environment, nint options);

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    public static partial void rocksdb_sstfilewriter_open(RocksHandle writer, string path, out nint error);

    [LibraryImport(Library)]
    public static partial void rocksdb_sstfilewriter_put(
        RocksHandle writer, ReadOnlySpan<byte> key, nint keyBytes, ReadOnlySpan<byte> value, nint valueBytes,
        out nint error);

    [LibraryImport(Library)]
    public static partial void rocksdb_sstfilewriter_finish(RocksHandle writer, out nint error);

    [LibraryImport(Library)]
    public static partial void rocksdb_sstfilewriter_destroy(nint writer);

    [LibraryImport(Library)]
    public static partial nint rocksdb_ingestexternalfileoptions_create();

    [LibraryImport(Library)]
    public static partial void rocksdb_ingestexternalfileoptions_set_move_files(nint options, byte moves);

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    public static partial void rocksdb_ingest_external_file(
        RocksHandle db, string[] paths, nint count, nint options, out nint error);
}
