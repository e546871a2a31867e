using RaftAkka.Protocol;

namespace RaftAkka.Snapshots;

/// <summary>A snapshot's last entry and configuration.</summary>
/// <param name="Last">The last entry that the snapshot includes.</param>
/// <param name="Configuration">
/// The payload of the last configuration entry that the snapshot includes; empty if there is none.
/// </param>
internal sealed record SnapshotHead(EntryId Last, ReadOnlyMemory<byte> Configuration)
{
    /// <summary>
    /// The size of the engine's checkpoint that has the machine's state; null if the snapshot has it.
    /// </summary>
    public long? CheckpointBytes { get; init; }

    /// <summary>As the file has it. For a backup of any release, use <see cref="StateLabel.Of"/>.</summary>
    public StateLabel Label { get; init; }
}

/// <summary>
/// A complete snapshot on a disk. Servers send each other the unchanged file. For a checkpoint, they send an
/// <see cref="OutgoingCheckpoint"/> or a <see cref="CheckpointExport"/>.
/// </summary>
/// <param name="Head">The snapshot's head. In an announcement it has no configuration.</param>
/// <param name="Bytes">The file's length.</param>
/// <param name="Checksum">The CRC-32C of the file without its last four bytes, which contain the checksum.</param>
internal sealed record StoredSnapshot(SnapshotHead Head, long Bytes, uint Checksum)
{
    /// <summary>The last entry that the snapshot includes.</summary>
    public EntryId Last => Head.Last;

    /// <summary>The first 16 bytes of the machine's state, little-endian; 0 unless the file was verified.</summary>
    public UInt128 StateStart { get; init; }

    /// <summary>Whether it has just come from another server, and replaces this one's history.</summary>
    public bool IsReceived { get; init; }

    /// <summary>Whether the machine's state is in a checkpoint of its engine, and not in the file.</summary>
    public bool IsCheckpoint => Head.CheckpointBytes is not null;

    /// <summary>The size of the file and its checkpoint.</summary>
    public long TotalBytes => Bytes + (Head.CheckpointBytes ?? 0);

    /// <summary>A snapshot without a file.</summary>
    public static StoredSnapshot StandIn(EntryId last, ReadOnlyMemory<byte> members = default) =>
        new(new SnapshotHead(last, members), SnapshotFileHeader.FixedBytes, Checksum: 0);

    public override string ToString() => IsCheckpoint
        ? $"checkpoint of {Last} ({TotalBytes} bytes)"
        : $"snapshot of {Last} ({Bytes} bytes, checksum {Checksum:x8})";
}
