using RaftAkka.Protocol.Messages.Peers;

namespace RaftAkka.Protocol.Messages.Clients;

/// <summary>
/// Requests a backup from a server's <c>sessions</c> actor: a snapshot that contains everything acknowledged
/// before the request. Answered with <see cref="BackupOpened"/> once the snapshot is durable, which takes
/// longer for a larger state, or with <see cref="ClientRefused"/>. A duplicate gets the same answer, with the
/// same backup.
/// </summary>
/// <param name="Cluster">
/// The expected cluster. A server of another one answers with <see cref="ClientRefused"/>.
/// </param>
/// <param name="Group">The Raft group.</param>
internal sealed record OpenBackup(ClusterId Cluster, GroupName Group) : IClusterRequest
{
    /// <summary>
    /// The client's certificate, or its IP address without TLS. Set like <see cref="ConnectClient.Identity"/>.
    /// </summary>
    public string Identity { get; init; } = "";

    /// <summary>
    /// Whether a possibly stale local state is acceptable, so no leader is needed. Never on the wire.
    /// </summary>
    internal bool MayLag { get; init; }
}

/// <summary>
/// A backup is ready. The sender of this message sends it in chunks on request (<see cref="ContinueBackup"/>),
/// and stops after <see cref="DisconnectClient"/> or half a minute without a message. A duplicate has no
/// effect.
/// </summary>
/// <param name="Server">The server.</param>
/// <param name="Last">The last entry that the backup includes.</param>
/// <param name="Bytes">The length of the file.</param>
/// <param name="Checksum">
/// The checksum (CRC-32C) of the file without its last four bytes, which contain the checksum.
/// </param>
internal sealed record BackupOpened(ServerId Server, EntryId Last, long Bytes, uint Checksum) : IClientReply;

/// <summary>
/// The client has the backup's file up to an offset, and requests the next chunks. Late messages and
/// duplicates have no effect. A repetition after a second means that the next chunks were lost. An offset at
/// the end of the file ends the backup.
/// </summary>
/// <param name="Offset">The number of consecutive bytes that the client has.</param>
internal sealed record ContinueBackup(long Offset) : IClientRequest
{
    /// <summary>
    /// The minimum time between two repetitions of the same chunks, so that small requests cannot cause much
    /// traffic: 1 s.
    /// </summary>
    public static readonly TimeSpan ResendInterval = TimeSpan.FromSeconds(1);
}

/// <summary>A chunk of a backup's file. Late messages and duplicates have no effect.</summary>
/// <param name="Offset">The chunk's offset in the file.</param>
/// <param name="Chunk">
/// The bytes of the chunk, at least one and at most <see cref="ChunkBytesMax"/>; valid as long as the message.
/// </param>
internal sealed record BackupChunk(long Offset, ReadOnlyMemory<byte> Chunk) : IClientReply
{
    /// <summary>The maximum size of a chunk: 60 KiB.</summary>
    public const int ChunkBytesMax = InstallSnapshot.ChunkBytesMax;
}
