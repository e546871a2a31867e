using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Snapshots;

namespace RaftAkka.Server.Leadership;

/// <summary>
/// Tracks whether a follower gets a checkpoint as raw files. The first chunk serves as the offer. A follower
/// that runs another engine, or that found the files corrupted, declines by replying as it would to a stream
/// of keys. It then gets snapshots as key streams for the rest of the term.
/// </summary>
internal sealed class FileOffer
{
    private EntryId? _open;
    private LogIndex _latest;

    public bool IsDeclined { get; private set; }

    /// <returns>False for the late report of a sender that was replaced.</returns>
    public bool OnMeasured(StoredSnapshot measured)
    {
        if (measured.Last.Index < _latest || (measured.IsCheckpoint && IsDeclined)) return false;

        _latest = measured.Last.Index;
        _open = measured.IsCheckpoint ? measured.Last : null;
        return true;
    }

    /// <summary>Whether a reply's offset refers to files that the leader is no longer sending.</summary>
    public bool IsLate(SnapshotChunkStored stored) => stored.TakesFiles && stored.Last != _open;

    /// <returns>Whether the answer declines the files, so that the transfer has to start over.</returns>
    public bool TryDecline(SnapshotChunkStored stored) => !stored.TakesFiles && TryWithdraw(stored.Last);

    /// <summary>
    /// Call when the leader cannot read a snapshot. Falls back to a key stream: if a corrupted table is the
    /// cause, the scan of the keys detects it, and the follower does not keep waiting for those files.
    /// </summary>
    /// <returns>Whether it was sent as files, so that the transfer has to start over.</returns>
    public bool TryWithdraw(EntryId snapshot)
    {
        if (snapshot != _open) return false;

        (_open, IsDeclined) = (null, true);
        return true;
    }
}
