using RaftAkka.Protocol.Engines;
using RaftAkka.Protocol.Rules;

namespace RaftAkka.Persistence.Rocks;

/// <summary>Measures the backlog of a working copy, on the thread that writes to it.</summary>
internal sealed class BacklogMeter
{
    private const int BytesBetweenMeasurements = 1024 * 1024;

    // A server pauses between two runs of entries, long before this size. But one command can write more
    // than the memory holds, so then it has to wait for the disk.
    private const long BufferedBytesMax = 5L * RocksLibrary.MemtableBytes;

    private readonly Database _database;
    private PendingWork _ofCheckpoint;
    private long _writtenBytes;

    public BacklogMeter(Database database)
    {
        (_database, _ofCheckpoint) = (database, database.PendingWork);
        Measure();
    }

    public StorageBacklog Latest { get; private set; } = StorageBacklog.None;

    /// <summary>Whether a start from the newest checkpoint would discard much finished compaction.</summary>
    public bool WantsCheckpoint { get; private set; }

    public void OnWritten(int bytes)
    {
        _writtenBytes += bytes;
        if (_writtenBytes < BytesBetweenMeasurements || Measure().BufferedBytes < BufferedBytesMax) return;

        _database.Flush();
        Measure();
    }

    /// <param name="work">The database's work just before its files were listed.</param>
    public void OnCheckpoint(PendingWork work)
    {
        _ofCheckpoint = work;
        Measure();
    }

    public PendingWork Measure()
    {
        // In this order, work that ends in between is measured once more.
        var isWorking = _database.HasBackgroundWork;
        var work = _database.PendingWork;
        var backlog = work.ToBacklog();
        _writtenBytes = 0;
        WantsCheckpoint = work.IsFarBelow(_ofCheckpoint);
        Latest = backlog with
        {
            IsUnsettled = isWorking || WantsCheckpoint || backlog.Percent >= BacklogRule.SlowFrom,
        };
        return work;
    }
}
