using RaftAkka.Snapshots;

namespace RaftAkka.Server.Leadership;

/// <summary>The progress of sending a snapshot to a follower.</summary>
internal sealed class InstallProgress(StoredSnapshot snapshot, TimeSpan now)
{
    // Slower than most disks, so that the time is enough.
    private const double VerifiedBytesPerSecond = 50_000_000;

    private long _nextOffset;
    private TimeSpan _lastProgress = now;

    public StoredSnapshot Snapshot { get; } = snapshot;

    /// <summary>The stored part of the snapshot, in percent.</summary>
    public int Percent => (int)(Math.Min(_nextOffset, Snapshot.Bytes) * 100.0 / Snapshot.Bytes);

    /// <summary>Whether the follower has stored a chunk.</summary>
    public bool HasStored => _nextOffset > 0;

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
    public bool IsStuck(TimeSpan now, TimeSpan timeout) =>
        !HasStored || now - _lastProgress >= timeout + TimeSpan.FromSeconds(Snapshot.Bytes / VerifiedBytesPerSecond);
}
