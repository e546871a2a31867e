using RaftAkka.Protocol.Engines;
using RaftAkka.Protocol.Rules;

namespace RaftAkka.Persistence.Rocks;

/// <summary>What RocksDB has yet to flush and compact, and how much of a backlog that is.</summary>
/// <param name="Tables">The tables of level 0. A read may have to search each of them.</param>
/// <param name="CompactionBytes">RocksDB's estimate of what its compactions have to rewrite.</param>
/// <param name="BufferedBytes">The size of the memtables that are not flushed.</param>
internal readonly record struct PendingWork(long Tables, long CompactionBytes, long BufferedBytes)
{
    private const long MiB = 1024 * 1024;

    // Each of these is a backlog of 100 percent.
    private const long TablesMax = 40;
    private const long CompactionBytesMax = 64 * 1024 * MiB;

    private const long MemoryBytesMax = 3L * RocksLibrary.MemtableBytes;

    // A start could soon repeat less work than this.
    private const long WorthwhileTables = 10;
    private const long WorthwhileBytes = 256 * MiB;

    public StorageBacklog ToBacklog()
    {
        // The memtable that takes the writes is no backlog.
        var ofBuffers = 100 * (BufferedBytes - RocksLibrary.MemtableBytes) / RocksLibrary.MemtableBytes;
        var ofTables = 100 * Tables / TablesMax;
        var percent = Math.Max(ofTables, Math.Max(ofBuffers, 100 * CompactionBytes / CompactionBytesMax));
        var facts = percent < BacklogRule.SlowFrom ? ""
            : percent == ofTables ? $"{Tables} tables of level 0 wait for compaction"
            : percent == ofBuffers ? $"{BufferedBytes / MiB} MiB of write buffers wait for a flush"
            : $"{CompactionBytes / MiB} MiB wait for compaction";
        return new(int.CreateSaturating(percent), facts) { IsMemoryFull = BufferedBytes >= MemoryBytesMax };
    }

    /// <summary>Whether so much is compacted since an earlier state that a start must not lose it.</summary>
    public bool IsFarBelow(PendingWork earlier) => earlier.Tables - Tables >= WorthwhileTables
        || earlier.CompactionBytes - CompactionBytes >= WorthwhileBytes;
}
