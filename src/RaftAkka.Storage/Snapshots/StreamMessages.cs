using Akka.Actor;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Messages.Peers;

namespace RaftAkka.Snapshots;

/// <summary>
/// The server starts sending a snapshot to a follower, until <see cref="StopSending"/>, and forwards the
/// follower's <see cref="SnapshotChunkStored"/>. A second message for the same follower replaces the first.
/// Not answered: the follower's answers show the progress.
/// </summary>
/// <param name="To">The follower.</param>
/// <param name="Header">The header of the messages to the follower.</param>
/// <param name="Snapshot">The snapshot, which remains on disk while it is being sent.</param>
internal sealed record SendSnapshot(ServerId To, MessageHeader Header, StoredSnapshot Snapshot)
    : INoSerializationVerificationNeeded
{
    /// <summary>Whether a checkpoint travels as its files, if the engine allows that.</summary>
    public bool OffersFiles { get; init; }
}

/// <summary>The server stops the snapshot stream to a follower.</summary>
internal sealed record StopSending(ServerId To);

/// <summary>
/// The server forwards a chunk of a snapshot from the current leader. Answered with <see
/// cref="ChunkReceived"/>, or with <see cref="SnapshotReceived"/> after the last chunk. Not answered if there
/// is no space (see <see cref="SnapshotDoesNotFit"/>), or if the same leader is already sending a newer snapshot.
/// </summary>
internal sealed record ReceiveChunk(InstallSnapshot Chunk) : INoSerializationVerificationNeeded
{
    /// <summary>
    /// A configuration that this server knows to be committed, which the snapshot's must not contradict; null
    /// if the log has none.
    /// </summary>
    public Configuration? Known { get; init; }
}

/// <summary>The log needs the space of a snapshot that is not completely received. The leader sends it again.</summary>
internal sealed record DiscardReceived
{
    public static readonly DiscardReceived Instance = new();
}

/// <summary>The receiver tells its parent that it has handled a <see cref="ReceiveChunk"/>, in whatever way.</summary>
internal sealed record ChunkHandled
{
    public static readonly ChunkHandled Instance = new();
}

/// <summary>A chunk of a snapshot is stored, and the next one is expected.</summary>
/// <param name="Term">The term in which it was sent.</param>
/// <param name="Last">The last entry that the snapshot includes.</param>
/// <param name="NextOffset">The offset of the next chunk.</param>
/// <param name="TakesFiles">As in <see cref="SnapshotChunkStored.TakesFiles"/>.</param>
internal sealed record ChunkReceived(Term Term, EntryId Last, long NextOffset, bool TakesFiles = false);

/// <summary>The disk has refused a chunk of the leader's snapshot. Sent for each such chunk.</summary>
/// <param name="Last">The last entry that the snapshot includes.</param>
/// <param name="Problem">The facts and what to do, in complete sentences.</param>
internal sealed record SnapshotDoesNotFit(EntryId Last, string Problem);

/// <summary>The disk has taken a chunk after <see cref="SnapshotDoesNotFit"/>.</summary>
internal sealed record SnapshotFits;

/// <summary>A snapshot is completely received, verified and durable.</summary>
/// <param name="Snapshot">The snapshot as it is on disk.</param>
/// <param name="Term">The term in which its last chunk was sent.</param>
internal sealed record SnapshotReceived(StoredSnapshot Snapshot, Term Term)
    : INoSerializationVerificationNeeded;

/// <summary>A sender has measured a checkpoint, and starts to send it. Not answered.</summary>
/// <param name="To">The follower.</param>
/// <param name="Snapshot">The snapshot as the follower gets it.</param>
internal sealed record SnapshotMeasured(ServerId To, StoredSnapshot Snapshot) : INoSerializationVerificationNeeded;

/// <summary>A sender tells itself to continue with <see cref="IOutgoingSnapshot.Measure"/>.</summary>
internal sealed record MeasureMore
{
    public static readonly MeasureMore Instance = new();
}
