namespace RaftAkka.Persistence.Rocks;

/// <summary>
/// Gives a small journal small memtables. Large ones only pay off with many tables: they make compactions
/// rare, and each compaction rewrites a share of all keys.
/// </summary>
/// <remarks>A database with one column family keeps its size.</remarks>
internal sealed class MemtableSizing(Database database)
{
    private const long MiB = 1024 * 1024;

    // RocksDB writes a small file for new options. A full disk must not stop the server for that.
    private const long FreeBytesMin = 4 * MiB;

    private long _bytes = RocksLibrary.MemtableBytesOfTwoFamilies;

    /// <summary>The size of each family's memtable, in a database whose tables have so many bytes.</summary>
    public static long BytesFor(long tableBytes) => tableBytes switch
    {
        < 128 * MiB => RocksLibrary.MemtableBytesOfTwoFamilies / 4,
        < 256 * MiB => RocksLibrary.MemtableBytesOfTwoFamilies / 2,
        _ => RocksLibrary.MemtableBytesOfTwoFamilies,
    };

    /// <summary>Call it regularly, on the thread that writes.</summary>
    public void Adjust()
    {
        if (database.Families.Range is null) return;

        var bytes = BytesFor(database.TableBytes);
        if (bytes == _bytes || database.FreeBytes < FreeBytesMin) return;

        database.ResizeMemtables(bytes);
        _bytes = bytes;
    }
}
