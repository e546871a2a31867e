using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Server.Leadership;
using RaftAkka.Server.Membership;
using RaftAkka.Server.Reads;
using RaftAkka.Server.State;

namespace RaftAkka.Server.Healing;

/// <summary>
/// Detects a follower whose disk was reset to an earlier state, for example from a backup of its directory or
/// a snapshot of its virtual machine, and two processes that run on copies of one disk. Such a server has
/// forgotten acknowledged entries and perhaps a vote, so it must not count towards a quorum. But it looks
/// like a server that is merely behind.
/// </summary>
/// <remarks>
/// The difference: within a term, a follower's log keeps the entries that the follower has acknowledged. So a
/// follower has lost an entry if it first acknowledges the entry, and then rejects it in answer to a message
/// that was sent after the acknowledgement arrived. Late, reordered or duplicated messages cause no false
/// alarm: each answer contains the read round of its request, and the leader starts a new round at the first
/// such rejection. Only a rejection from this round or a later one counts.
/// The leader then sets the member's disk to <see cref="DiskId.RolledBack"/> in the configuration. From then
/// on all servers refuse it like a replaced disk, also after restarts and under later leaders.
/// Not detected: a rollback while no leader is alive that received the acknowledgements, because a later
/// leader does not know about them; and a forgotten vote if no entries are missing.
/// Deviation: the paper assumes stable storage.
/// </remarks>
internal sealed class RollbackDetection(
    ServerContext server, Members members, ReadIndexRounds rounds, LeaderReads reads, SnapshotInstalls installs,
    Replicator replicator, MembershipChanges changes)
{
    /// <summary>
    /// Call when a follower rejects an entry that it had acknowledged. Either the answer is late, or the
    /// follower's disk was rolled back.
    /// </summary>
    public void OnRejectedMatch(PeerProgress follower, AppendRejected rejected)
    {
        if (follower.Doubt is not { } doubt)
        {
            // A round would also answer the waiting reads from the current commit index, which is only
            // allowed after an entry of this term is committed. Wait for the next rejection.
            if (rounds.HasWaiting && !server.State.HasCommittedInTerm) return;

            reads.NextRound();   // The next heartbeat belongs to this round or to a later one.
            follower.StartDoubting(rounds.Latest);
            return;
        }

        if (!doubt.IsProvenBy(rejected)) return;

        server.Events.RolledBack(follower.Peer, doubt.Acknowledged, LogIndex.Min(rejected.Rejected.Index, rejected.Conflict.Index));
        installs.End(follower);
        follower.OnRolledBack();

        // In a log from before disk ids existed, the disk cannot be marked. The follower can only catch up.
        if (rejected.Header.Disk == DiskId.Unknown || members.Current.Find(follower.Peer) is null) replicator.Replicate(follower);
        else changes.Append(members.Current.WithDisk(follower.Peer, DiskId.RolledBack));
    }
}
