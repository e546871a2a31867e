using Akka.Actor;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Server.State;
using RaftAkka.Server.StateMachine;
using RaftAkka.Snapshots;

namespace RaftAkka.Server.Leadership;

/// <summary>
/// Sends snapshots to followers that need entries which the leader's log no longer has (§7). Other actors
/// send the chunks, so that heartbeats and other followers do not wait.
/// </summary>
internal sealed class SnapshotInstalls(ServerContext server, SnapshotKeeper snapshots)
{
    private readonly Dictionary<ServerId, FileOffer> _offers = [];

    /// <inheritdoc cref="SnapshotKeeper.Replaceable"/>
    public LogIndex Replaceable => snapshots.Replaceable;

    public FileOffer OfferTo(PeerProgress follower) =>
        _offers.TryGetValue(follower.Peer, out var offer) ? offer : _offers[follower.Peer] = new();

    public void Begin(PeerProgress follower)
    {
        var snapshot = snapshots.Newest;
        if (server.MachineHealth.Divergence is not null)
        {
            // A wrong state must not spread. The follower waits for the next leader.
            follower.StartInstalling(snapshot ?? StoredSnapshot.StandIn(server.State.Log.Base), server.Now);
            return;
        }

        Invariant.Holds(snapshot is not null && snapshot.Last.Index >= server.State.Log.Base.Index,
            "compacted entries are in a snapshot");

        if (snapshot!.IsCheckpoint && server.Now - follower.LastHeard >= server.Settings.ElectionTimeoutMax)
        {
            End(follower);
            follower.StartInstalling(snapshot, server.Now);
            return;
        }

        // A follower that is down gets every new snapshot, and the log one line.
        if (follower.Install is not { HasStored: false, Stage: not InstallStage.Postponed })
            server.Events.SendsSnapshot(follower.Peer, snapshot);
        follower.StartInstalling(snapshot, server.Now);
        if (snapshot.IsCheckpoint) follower.Install!.Stage = InstallStage.Measuring;
        server.Metrics.SnapshotSent();

        // The snapshot replaces the follower's log, so as a leader it could not store these entries.
        if (snapshots.Archive is { } archive && archive.StoredThrough < snapshot.Last.Index
            && server.Now - follower.LastHeard < server.Settings.ElectionTimeoutMax)
            archive.Hurry();
        server.Parts.Streams.Tell(new SendSnapshot(follower.Peer, server.Header, snapshot)
        {
            OffersFiles = !OfferTo(follower).IsDeclined,
        });
    }

    /// <summary>Call when a follower has rejected an append, and so is not silent.</summary>
    public void OnRejected(PeerProgress follower)
    {
        if (follower.Install?.Stage == InstallStage.Postponed) Begin(follower);
    }

    public void OnMeasured(PeerProgress follower, StoredSnapshot measured)
    {
        if (!OfferTo(follower).OnMeasured(measured)) return;

        snapshots.Retention.OnMeasured(measured.TotalBytes);
        if (follower.Install is { Stage: InstallStage.Measuring } install && install.Snapshot.Last == measured.Last)
            install.OnMeasured(measured.TotalBytes, server.Now);
    }

    public void End(PeerProgress follower)
    {
        if (follower.Mode == PeerMode.Installing) server.Parts.Streams.Tell(new StopSending(follower.Peer));
    }

    /// <summary>Whether a follower claims to have more bytes than the snapshot has.</summary>
    public static bool IsImpossible(PeerProgress follower, SnapshotChunkStored stored) =>
        follower.Install is { Stage: InstallStage.Sending } install
        && install.Snapshot.Last == stored.Last && stored.NextOffset > install.Bytes;

    /// <summary>Call when a follower has stored a chunk.</summary>
    /// <returns>Whether the follower has the whole snapshot.</returns>
    public bool OnStored(PeerProgress follower, SnapshotChunkStored stored)
    {
        // The installation has ended.
        if (follower.Install is not { Stage: InstallStage.Sending } install || install.Snapshot.Last != stored.Last) return false;

        if (stored.NextOffset == install.Bytes)
        {
            // The entries in a snapshot are committed, so the commit index does not change.
            End(follower);
            follower.OnAccepted(stored.Last.Index);
            return true;
        }

        install.OnStored(stored.NextOffset, server.Now);

        // The follower has rejected the whole snapshot, so the file may be damaged on this server's disk.
        if (stored.NextOffset == 0) snapshots.VerifyOnDoubt();
        if (stored.NextOffset == 0 && install.Snapshot != snapshots.Newest) Begin(follower);
        else server.Parts.Streams.Tell(stored);
        return false;
    }

    /// <summary>
    /// Call when a snapshot file cannot be read. The follower gets a newer snapshot, if there is one.
    /// </summary>
    public void OnNotSent(PeerProgress follower, SnapshotNotSent failed)
    {
        if (follower.Install?.Snapshot == failed.Snapshot && failed.Snapshot != snapshots.Newest) Begin(follower);
    }
}
