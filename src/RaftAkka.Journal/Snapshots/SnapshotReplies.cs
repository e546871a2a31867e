using RaftAkka.Persistence.Formats;

namespace RaftAkka.Persistence.Snapshots;

/// <summary>The chunk is stored. Later commands for this snapshot name the upload.</summary>
internal sealed record ChunkStaged(long Upload) : JournalReply;

/// <summary>The upload has expired or lacks a chunk, or the id was erased.</summary>
internal sealed record UploadGone : JournalRefusal;

/// <summary>A step of a <see cref="RemoveSnapshots"/> is done. The next one begins at this number.</summary>
internal sealed record RemovalContinues(long From) : JournalReply;

/// <summary>The answer to a <see cref="FindSnapshot"/>. All its parts are from one state.</summary>
/// <param name="Header">Null if no snapshot matches.</param>
/// <param name="LastBytes">The bytes that follow those of the snapshot's chunks.</param>
internal sealed record FoundSnapshot(SnapshotHeader? Header, ReadOnlyMemory<byte> LastBytes)
{
    public static readonly FoundSnapshot None = new(null, default);

    /// <summary>The journal's last offset, if it is asked for.</summary>
    public long? LastOffset { get; init; }

    /// <summary>The first events after the snapshot. A server may leave them out.</summary>
    public Page? Events { get; init; }

    /// <param name="record">A snapshot as the state has it; empty for none.</param>
    public static FoundSnapshot Of(ReadOnlyMemory<byte> record) => record.IsEmpty
        ? None
        : new(SnapshotHeader.Read(record.Span, out var lastBytes), record[^lastBytes..]);
}
