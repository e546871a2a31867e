using RaftAkka.Persistence.Formats;

namespace RaftAkka.Persistence.Snapshots;

/// <summary>Selects snapshots by their sequence numbers and times. All bounds are inclusive.</summary>
internal readonly record struct SnapshotRange(
    long From, long To, long EarliestTicks = 0, long LatestTicks = long.MaxValue)
{
    public bool HasTime(long ticks) => ticks >= EarliestTicks && ticks <= LatestTicks;
}

/// <summary>Stores one chunk of a large snapshot, which nobody sees before its last command.</summary>
/// <param name="Id">The persistence id.</param>
/// <param name="Upload">The number that the servers gave to chunk 0, which begins a new upload.</param>
/// <param name="Index">The chunk's place in the upload.</param>
/// <param name="Chunk">Exactly <c>JournalLimits.ChunkBytesMax</c> bytes.</param>
internal sealed record StageChunk(
    ReadOnlyMemory<byte> Id, long Upload, long Index, ReadOnlyMemory<byte> Chunk) : JournalCommand
{
    /// <summary>The last event that the sender knows. The chunk is refused if an erase removed it.</summary>
    public long Known { get; init; }

    /// <summary>
    /// The bytes left to upload, so that the leader can reject the snapshot before it fills a disk.
    /// </summary>
    public long RemainingBytes { get; init; }

    public override ReadOnlyMemory<byte> Scope => Id;
}

/// <summary>Stores a snapshot, in place of one with the same number.</summary>
/// <param name="Id">The persistence id.</param>
/// <param name="SequenceNr">The snapshot's sequence number.</param>
/// <param name="Ticks">The snapshot's time.</param>
/// <param name="LastBytes">The bytes that follow those of the upload.</param>
internal record StoreSnapshot(
    ReadOnlyMemory<byte> Id, long SequenceNr, long Ticks, ReadOnlyMemory<byte> LastBytes) : ActorCommand(Id)
{
    /// <summary>The upload with the snapshot's first bytes; 0 if there is none.</summary>
    public long Upload { get; init; }

    /// <summary>The number of chunks that the upload must have.</summary>
    public long Chunks { get; init; }
}

/// <summary>
/// Stores a snapshot whose number is above the last stored event of its actor, because later ones were
/// rejected. It fails if another writer has used one of those numbers, whose event the snapshot would hide.
/// </summary>
internal sealed record StoreSnapshotAhead : StoreSnapshot
{
    public StoreSnapshotAhead(StoreSnapshot snapshot, long known)
        : base(snapshot) => Known = known;

    /// <summary>The number of the actor's last stored event.</summary>
    public long Known { get; }
}

/// <summary>Deletes the first snapshots of an id within a range.</summary>
internal sealed record RemoveSnapshots(ReadOnlyMemory<byte> Id, SnapshotRange Range) : ActorCommand(Id);

/// <summary>What a <see cref="FindSnapshot"/> asks for. The numbers are part of the format.</summary>
internal enum SnapshotExtras
{
    None = 0,

    /// <summary>The journal's last offset.</summary>
    LastOffset = 1,

    /// <summary>That offset, and the first page of the events after the snapshot.</summary>
    LastOffsetAndEvents = 2,
}

/// <summary>Reads the newest snapshot of an id within a range.</summary>
internal sealed record FindSnapshot(
    ReadOnlyMemory<byte> Id, SnapshotRange Range, SnapshotExtras Extras = SnapshotExtras.None)
    : JournalQuery<FoundSnapshot>
{
    public override ReadOnlyMemory<byte> Scope => Id;
}

/// <summary>
/// Reads a chunk of a snapshot. The answer is empty if the snapshot is deleted or replaced.
/// </summary>
internal sealed record ReadChunk(ReadOnlyMemory<byte> Id, long SequenceNr, long Upload, long Index)
    : JournalQuery<ReadOnlyMemory<byte>>
{
    public override ReadOnlyMemory<byte> Scope => Id;
}
