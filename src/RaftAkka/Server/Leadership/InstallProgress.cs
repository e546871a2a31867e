using RaftAkka.Snapshots;

namespace RaftAkka.Server.Leadership;

/// <summary>How far the sender of a snapshot is.</summary>
internal enum InstallStage
{
    /// <summary>There is no sender yet, because a pass over a checkpoint is wasted on a silent follower.</summary>
    Postponed,

    /// <summary>The sender determines length and checksum of a checkpoint's transfer.</summary>
    Measuring,

    /// <summary>The sender sends chunks.</summary>
    Sending,
}

/// <summary>The progress of sending a snapshot to a follower.</summary>
internal sealed class InstallProgress(StoredSnapshot snapshot, TimeSpan now)
{
    // Slower than most disks, so that the time is enough.
    private const double VerifiedBytesPerSecond = 50_000_000;

    private long _nextOffset;
    private TimeSpan _lastProgress = now;

    public StoredSnapshot Snapshot { get; } = snapshot;

    public InstallStage Stage { get; set; } = snapshot.IsCheckpoint ? InstallStage.Postponed : InstallStage.Sending;

    /// <summary>The length of the transfer, once the stage is <see cref="InstallStage.Sending"/>.</summary>
    public long Bytes { get; private set; } = snapshot.Bytes;

    /// <summary>The stored part of the snapshot, in percent.</summary>
    public int Percent => (int)(Math.Min(_nextOffset, Bytes) * 100.0 / Bytes);

    /// <summary>Whether the follower has stored a chunk.</summary>
    public bool HasStored => _nextOffset > 0;

    public void OnMeasured(long bytes, TimeSpan now) => (Stage, Bytes, _lastProgress) = (InstallStage.Sending, bytes, now);

    public void OnReceiving(TimeSpan now) => _lastProgress = now;

    /// <summary>Call when the follower has stored a chunk.</summary>
    public void OnStored(long nextOffset, TimeSpan now)
    {
        if (nextOffset == _nextOffset) return;

        // A smaller offset is progress, too: the follower has started over.
        (_nextOffset, _lastProgress) = (nextOffset, now);
    }

    /// <summary>
    /// Whether there was no progress for some time. The follower then gets a newer snapshot. Before its last
    /// answer it verifies the whole file, which takes long if the snapshot is large.
    /// </summary>
    public bool IsStuck(TimeSpan now, TimeSpan timeout) => Stage switch
    {
        InstallStage.Postponed => true,
        InstallStage.Measuring => false,
        _ => (!HasStored && !Snapshot.IsCheckpoint)
            || now - _lastProgress >= timeout + TimeSpan.FromSeconds(Bytes / VerifiedBytesPerSecond),
    };
}
