using Akka.Actor;
using RaftAkka.Log;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Snapshots;

/// <summary>
/// The server asks the <see cref="SnapshotWriter"/> to open the snapshot directory, once, before any use of
/// the store. Answered with <see cref="SnapshotsOpened"/>.
/// </summary>
/// <param name="Identity">The owner of the snapshots.</param>
/// <param name="Heals">Whether a deleted directory is created again.</param>
/// <param name="MayFetch">Whether another server could replace a damaged state.</param>
internal sealed record OpenSnapshots(LogIdentity Identity, bool Heals = false, bool MayFetch = false);

/// <summary>The newest valid snapshot on disk; null if there is none.</summary>
internal sealed record SnapshotsOpened(StoredSnapshot? Newest) : INoSerializationVerificationNeeded
{
    /// <summary>The index in the <see cref="OutvotedMarker"/>; null if there is none.</summary>
    public LogIndex? OutvotedAt { get; init; }

    /// <summary>The times in the <see cref="OutvotedMarker"/>'s history.</summary>
    public IReadOnlyList<long> Divergences { get; init; } = [];

    public OffsetMarker? JournalEnd { get; init; }

    public RestoreNote? Restored { get; init; }

    /// <summary>The kind in the <see cref="KindMarker"/>; unknown if there is none.</summary>
    public StateKind RecordedKind { get; init; }

    /// <summary>Whether the disk failed to read a snapshot, which proves no damage.</summary>
    public bool HasReadErrors { get; init; }
}

/// <summary>
/// The state machine's actor sends captured state to the <see cref="SnapshotWriter"/>. Answered like
/// <c>CaptureSnapshot</c>. The writer disposes both sources.
/// </summary>
internal sealed record WriteSnapshot(SnapshotHead Head, ISnapshotSource Sessions, ISnapshotSource Machine)
    : INoSerializationVerificationNeeded;

/// <summary>
/// The state machine's actor has the <see cref="SnapshotWriter"/> flush a working copy, while commands continue.
/// Answered with <see cref="StateFlushed"/> or <see cref="SnapshotNotWritten"/>.
/// </summary>
internal sealed record FlushState(IWorkingCopy Copy) : INoSerializationVerificationNeeded;

/// <summary>A checkpoint of the working copy would be short now.</summary>
internal sealed record StateFlushed(IWorkingCopy Copy) : INoSerializationVerificationNeeded;

/// <summary>
/// Like <see cref="WriteSnapshot"/>, for a machine on disk. Nothing else uses the working copy until the writer
/// has sent <see cref="CheckpointEnded"/>, which precedes its answer.
/// </summary>
internal sealed record WriteCheckpoint(SnapshotHead Head, ISnapshotSource Sessions, IWorkingCopy Copy)
    : INoSerializationVerificationNeeded;

/// <summary>The writer no longer uses the working copy.</summary>
internal sealed record CheckpointEnded
{
    public static readonly CheckpointEnded Instance = new();
}

/// <summary>A snapshot is durable and has its final name.</summary>
/// <param name="Snapshot">The snapshot.</param>
/// <param name="LaterBytes">The size of the entries that were applied after it. The machine adds this.</param>
internal sealed record SnapshotWritten(StoredSnapshot Snapshot, long LaterBytes = 0)
    : INoSerializationVerificationNeeded;

/// <summary>
/// The snapshot failed, and why. A later attempt may succeed.
/// </summary>
/// <param name="Facts">What happened. The sender has already logged it.</param>
/// <param name="WasTried">False if it was only the wrong moment for a snapshot.</param>
internal sealed record SnapshotNotWritten(string Facts, bool WasTried = true);

/// <summary>
/// The server asks the <see cref="SnapshotWriter"/> to delete old snapshots; see <see
/// cref="SnapshotStore.Prune"/>. Not answered.
/// </summary>
/// <param name="Keep">The number of newest snapshots to keep, at least 1.</param>
/// <param name="InUse">The snapshots that are being read. They are kept regardless of their age.</param>
internal sealed record PruneSnapshots(int Keep, IReadOnlyCollection<EntryId> InUse);

/// <summary>The server has the <see cref="SnapshotWriter"/> rename a damaged snapshot. Not answered.</summary>
internal sealed record SetSnapshotAside(EntryId Last);

/// <summary>Like <see cref="PruneSnapshots"/>, for all snapshots before one that is being imported.</summary>
internal sealed record DeleteOlder(EntryId Than);

/// <summary>
/// The server asks the <see cref="SnapshotWriter"/> to verify one of its snapshots, because another server
/// received it damaged, or because of a request. Answered with <see cref="SnapshotVerified"/>.
/// </summary>
internal sealed record VerifySnapshot(StoredSnapshot Snapshot) : INoSerializationVerificationNeeded;

/// <summary>The result of verifying a snapshot. A damaged one was renamed.</summary>
/// <param name="Snapshot">The snapshot.</param>
/// <param name="Problem">Why the snapshot is unusable; null if it is valid.</param>
internal sealed record SnapshotVerified(StoredSnapshot Snapshot, string? Problem) : INoSerializationVerificationNeeded;

/// <summary>
/// A <c>SnapshotSender</c> or a <c>BackupSender</c> cannot send a snapshot, because its file is
/// unreadable or damaged. Not answered. The sender repeats the message as long as the problem lasts.
/// </summary>
/// <param name="Snapshot">The snapshot.</param>
/// <param name="To">The follower for which it was; null for a client.</param>
/// <param name="Reason">What happened.</param>
internal sealed record SnapshotNotSent(StoredSnapshot Snapshot, ServerId? To, string Reason)
    : INoSerializationVerificationNeeded;
