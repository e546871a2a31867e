using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Snapshots;

namespace RaftAkka.Server.Leadership;

/// <summary>
/// Whether a follower gets a checkpoint as its files. The first chunk is the offer. A follower that runs
/// another engine, or that found the files damaged, declines by answering as it would for a stream of keys.
/// It then gets the snapshot as keys for the rest of the term.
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

    /// <summary>Whether an answer's offset is one in files that the leader no longer sends.</summary>
    public bool IsLate(SnapshotChunkStored stored) => stored.TakesFiles && stored.Last != _open;

    /// <returns>Whether the answer declines the files, so that the transfer has to start over.</returns>
    public bool TryDecline(SnapshotChunkStored stored) => !stored.TakesFiles && TryWithdraw(stored.Last);

    /// <summary>
    /// Call when the leader cannot read a snapshot. If that is due to a table, the pass over the keys finds
    /// out, and the leader does not keep a follower waiting for it.
    /// </summary>
    /// <returns>Whether it was sent as files, so that the transfer has to start over.</returns>
    public bool TryWithdraw(EntryId snapshot)
    {
        if (snapshot != _open) return false;

        (_open, IsDeclined) = (null, true);
        return true;
    }
}
