using RaftAkka.Protocol.Engines;
using static RaftAkka.Persistence.Rocks.RocksNative;

namespace RaftAkka.Persistence.Rocks;

/// <summary>
/// Writes sorted pairs straight into tables of the last level, so they need no memtable and no compaction.
/// </summary>
internal static class TableImport
{
    /// <param name="pairs">The pairs, in ascending order.</param>
    /// <param name="database">An empty database.</param>
    /// <param name="path">An unused path on the database's file system.</param>
    public static void Run(IStateCursor pairs, Database database, string path)
    {
        var library = RocksLibrary.Instance;
        for (var hasPair = pairs.MoveNext(); hasPair;)
        {
            using (var writer = new RocksHandle(
                rocksdb_sstfilewriter_create(library.TableWriting, library.Options),
                rocksdb_sstfilewriter_destroy))
            {
                hasPair = WriteTable(pairs, writer, path);
            }

            database.Ingest(path);

            // If the old name were still a link of the table, the next table would overwrite it.
            StorageErrors.Guard("delete", path, () => File.Delete(path));
        }
    }

    // Starts at the cursor's current pair, and returns whether pairs remain.
    private static bool WriteTable(IStateCursor pairs, RocksHandle writer, string path)
    {
        rocksdb_sstfilewriter_open(writer, path, out var error);
        StorageErrors.Check(error, "create", path);
        var hasPair = true;
        for (long bytes = 0; hasPair && bytes < RocksLibrary.TableBytes; hasPair = pairs.MoveNext())
        {
            ReadOnlySpan<byte> key = pairs.Key, value = pairs.Value;
            rocksdb_sstfilewriter_put(writer, key, key.Length, value, value.Length, out error);
            StorageErrors.Check(error, "write", path);
            bytes += key.Length + value.Length;
        }

        rocksdb_sstfilewriter_finish(writer, out error);
        StorageErrors.Check(error, "write", path);
        return hasPair;
    }
}
