namespace RaftAkka.Protocol.Messages.Peers;

/// <summary>
/// The leader sends a chunk of a snapshot to a follower that needs entries before the leader's first one (§7).
/// Duplicates and late or reordered messages are harmless: the follower stores the next expected chunk, and
/// answers with the offset that it expects.
/// </summary>
/// <param name="Header">Contains the leader's term.</param>
/// <param name="Last">
/// The last entry in the snapshot. It identifies the snapshot, together with the next two values.
/// </param>
/// <param name="Bytes">The length of the snapshot's file.</param>
/// <param name="Checksum">The checksum (CRC-32C) of the snapshot's file.</param>
/// <param name="Offset">The chunk's offset in the file.</param>
/// <param name="Chunk">
/// The bytes of the chunk, at least one and at most <see cref="ChunkBytesMax"/>; valid as long as the message.
/// </param>
internal sealed record InstallSnapshot(
    MessageHeader Header, EntryId Last, long Bytes, uint Checksum, long Offset, ReadOnlyMemory<byte> Chunk) : IPeerMessage
{
    /// <summary>
    /// The maximum size of a chunk: 60 KiB. A message and its envelope then fit into one buffer of 64 KiB,
    /// and stay out of .NET's large object heap.
    /// </summary>
    public const int ChunkBytesMax = 60 * 1024;

    /// <summary>
    /// How many of the <see cref="Bytes"/> are the files of a checkpoint, which follow the snapshot's own
    /// file; 0 if that file has the state.
    /// </summary>
    internal long CheckpointBytes { get; init; }
}

/// <summary>
/// The follower's progress in receiving a snapshot. Late messages and duplicates have no effect.
/// </summary>
/// <param name="Header">Contains the follower's current term.</param>
/// <param name="Last">The snapshot's last entry.</param>
/// <param name="NextOffset">
/// The offset of the next expected chunk. The offset of the file's end means that the snapshot is durable and
/// has replaced the log. Before that, any chunk may be requested again.
/// </param>
internal sealed record SnapshotChunkStored(MessageHeader Header, EntryId Last, long NextOffset) : IPeerMessage
{
    /// <summary>
    /// Whether the follower supports receiving a checkpoint's files. If false, a reply to such a chunk asks
    /// the leader to send the state's keys instead.
    /// </summary>
    internal bool TakesFiles { get; init; }
}
