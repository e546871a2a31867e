using Akka.Actor;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Server.Leadership;
using RaftAkka.Server.State;
using RaftAkka.Server.StateMachine;
using RaftAkka.Snapshots;

namespace RaftAkka.Server.Healing;

/// <summary>
/// Sends an outvoted follower a snapshot that is newer than its state. The follower's log is intact, so its
/// replication continues meanwhile, and it keeps counting for the majority.
/// </summary>
internal sealed class RepairStream(
    ServerContext server, Applier applier, SnapshotKeeper snapshots, ProposalQueue proposals,
    PeerProgress to, FileOffer offer)
{
    // The follower has stopped applying at this entry or before.
    private readonly LogIndex _stopped = server.State.Log.Last.Index;
    private bool _hasProposed;
    private bool _hasAskedForSnapshot;
    private StoredSnapshot? _sent;

    /// <summary>Whether the follower has restored the snapshot.</summary>
    public bool IsDone => to.Applied > _stopped;

    /// <summary>Call with each heartbeat.</summary>
    public void Advance()
    {
        if (!_hasProposed)
        {
            // Append a no-op, because an idle cluster would have no newer entry to take a snapshot at.
            proposals.Add(new Proposal(ActorRefs.Nobody, Batch: 0, EntryKind.NoOp, default));
            _hasProposed = true;
        }
        else if (to.Mode == PeerMode.Installing)
        {
            _sent = null;   // Replication has taken over the stream, and its snapshot repairs as well.
        }
        else if (snapshots.Newest is { } newest && newest.Last.Index > _stopped)
        {
            if (_sent is null)
                server.Parts.Streams.Tell(new SendSnapshot(to.Peer, server.Header, newest)
                {
                    OffersFiles = !offer.IsDeclined,
                });
            _sent ??= newest;
        }
        else if (!_hasAskedForSnapshot && applier.DispatchedIndex > _stopped)
        {
            snapshots.OnBackupRequest(server.Self);
            _hasAskedForSnapshot = true;
        }
    }

    public void OnStored(SnapshotChunkStored stored)
    {
        if (stored.Header.Sender != to.Peer || stored.Last != _sent?.Last) return;

        server.Parts.Streams.Tell(stored);
        if (stored.NextOffset > 0) return;

        snapshots.VerifyOnDoubt();
        OnSnapshotUnusable();
    }

    /// <summary>
    /// Starts over and sends the state's keys, if the follower that declined the checkpoint's files is the
    /// one being repaired.
    /// </summary>
    public void OnFilesDeclined(PeerProgress follower)
    {
        if (follower == to) Stop();
    }

    /// <summary>Starts over if there is a newer snapshot.</summary>
    public void OnSnapshotUnusable()
    {
        if (!ReferenceEquals(_sent, snapshots.Newest)) Stop();
    }

    public void Stop()
    {
        if (_sent is not null && to.Mode != PeerMode.Installing)
            server.Parts.Streams.Tell(new StopSending(to.Peer));
        _sent = null;
    }
}
