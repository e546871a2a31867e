using RaftAkka.Log;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Settings;

namespace RaftAkka.Server.State;

/// <summary>
/// Decides how much new data a disk takes. It keeps space for the log, and for the copies of the state that
/// exist during a compaction. Files that a server frees by itself count as free space, so that a compaction
/// causes no refusal.
/// </summary>
internal sealed class DiskReserve(RaftNodeSettings settings)
{
    private const long MiB = 1024 * 1024;

    // The engine rewrites this much so quickly that checkpoints can hold two old copies of it.
    private const long RewrittenBytes = 512 * MiB;

    // The spare space is an eighth of the capacity, up to two snapshots of the maximum size.
    private const long SpareBytesMax = 2048 * MiB;

    // The spare space that remains beyond the capacity. It is small, because a compaction may need it too.
    private const long AssuredBytesMax = RewrittenBytes / 4;

    private bool _hasRoom;
    private bool _holdsOldFiles;
    private long _free;
    private bool? _isOversized;

    // The log's last entry at the start of the current refusal; null once that is applied.
    private LogIndex? _backlogEnd;

    // The state's size at the first measurement after that entry, plus the assured spare space.
    private long _spareEnd;

    /// <summary>What the operator should know; null while the disk takes new data.</summary>
    public string? Problem { get; private set; }

    /// <summary>The size of the log after which a small disk needs a snapshot.</summary>
    public long PeriodMax { get; private set; } = long.MaxValue;

    /// <summary>
    /// Whether a checkpoint fits, and may free old log or old copies of the state. Only a disk that refuses
    /// new data needs to ask for one.
    /// </summary>
    /// <param name="unflushedBytes">The most that the checkpoint has to write.</param>
    public bool WantsCheckpoint(long unflushedBytes) =>
        !_hasRoom && _holdsOldFiles && (2 * unflushedBytes) + MiB < _free;

    /// <summary>The free space that other files can take before the server refuses new data.</summary>
    public static long BytesForOthers(RaftNodeSettings settings, DiskUsage usage, long stateBytes)
    {
        var (fitting, tooMany) = (0L, usage.Free);
        while (tooMany - fitting > Math.Max(fitting / 64, MiB / 16))
        {
            var bytes = (fitting + tooMany) / 2;
            var reserve = new DiskReserve(settings);

            // The first measurement stands for the server's start.
            reserve.RoomIn(usage, stateBytes);
            reserve.RoomIn(usage with { Free = usage.Free - bytes }, stateBytes);
            if (reserve.Problem is null) fitting = bytes;
            else tooMany = bytes;
        }

        return fitting;
    }

    /// <param name="usage">The disk.</param>
    /// <param name="stateBytes">The size of the state.</param>
    /// <param name="log">The last entry in the state, and the last in the log.</param>
    public DiskRoom RoomIn(DiskUsage usage, long stateBytes, (LogIndex Applied, LogIndex Last) log = default)
    {
        (PeriodMax, _free) = (usage.Step, usage.Free);
        if (!settings.ReservesDiskSpace) return default;

        var segment = Math.Min(settings.SegmentBytes, usage.Step);
        var period = Math.Min(settings.SnapshotEveryBytes, usage.Step);
        var logMax = ((settings.SnapshotsKept + 2) * period) + (2 * segment);
        _holdsOldFiles = usage.Log > logMax || usage.State > (2 * stateBytes) + period;
        var forState = usage.Free + usage.State - Math.Max(logMax - usage.Log, 0);
        var capacity = Math.Max(forState / 3, (forState - RewrittenBytes) / 2);

        // A server that starts without room for a copy has none to protect, so it only keeps the log's space.
        // Release 0.2.0 let a state grow that far.
        if (stateBytes > 0) _isOversized ??= stateBytes > forState / 2;
        if (_isOversized == true && stateBytes < capacity / 2) _isOversized = false;
        var spare = Math.Min(capacity / 8, SpareBytesMax);
        if (_isOversized == true) capacity = forState;

        // Whatever will be free later, a new byte needs space in the log and in the state now.
        var fitsNow = (usage.Free - segment - period) / 2;
        var room = Math.Min(capacity - stateBytes, fitsNow) - spare;

        // The capacity can fall below the state, as when the log grows during a slow checkpoint. Actors still
        // need the spare space then, because they delete only after a snapshot.
        if (Problem is null || log.Last < _backlogEnd) _backlogEnd = log.Last;
        if (_backlogEnd is not null) _spareEnd = stateBytes + Math.Min(spare, AssuredBytesMax);
        if (log.Applied >= _backlogEnd) _backlogEnd = null;
        var withSpare = Math.Min(Math.Max(capacity, _spareEnd) - stateBytes, fitsNow);

        // A checkpoint and a start each change the state's size by up to a period. Neither ends a refusal.
        _hasRoom = room > (_hasRoom ? 0 : 2 * period);
        if (_hasRoom)
        {
            Problem = null;
            return DiskRoom.Of(room, withSpare);
        }

        Problem ??= $"Its disk is nearly full: {usage.Free / MiB} MiB were free, which the state of "
            + $"{stateBytes / MiB} MiB needs for deletes and compaction. It takes no new data. Delete data, "
            + "give the disk more space, or set disk-reserve = off to let it fill up.";
        return usage.Free < MiB ? DiskRoom.Full : DiskRoom.Of(0, withSpare);
    }
}
