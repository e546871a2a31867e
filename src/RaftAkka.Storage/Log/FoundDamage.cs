namespace RaftAkka.Log;

/// <summary>How a log has lost data.</summary>
internal enum DamageKind
{
    /// <summary>A header or a record is not what was written.</summary>
    InvalidBytes,

    /// <summary>A segment is missing.</summary>
    MissingSegment,

    /// <summary>All segments are missing, but other files show that there was a log.</summary>
    MissingLog,

    /// <summary>The records end earlier than at the last orderly stop.</summary>
    LostEnd,

    /// <summary>A segment does not have the length with which it was created.</summary>
    WrongLength,

    /// <summary>A repair has moved only a part of the files aside.</summary>
    PartlySetAside,

    /// <summary>The running server has found a damaged segment, and no snapshot could replace it.</summary>
    NotMended,
}

/// <summary>What one read has found wrong with a server's own log.</summary>
/// <param name="Kind">The kind of damage.</param>
/// <param name="Facts">One sentence for the operator. No decision depends on it.</param>
internal sealed record FoundDamage(DamageKind Kind, string Facts)
{
    /// <summary>The damaged file; empty if the damage is not in one file.</summary>
    public string File { get; init; } = "";

    /// <summary>The byte at which the damage begins.</summary>
    public long Offset { get; init; }

    /// <summary>
    /// The CRC-32C of the invalid bytes as they were read, which tells two wrong reads of one record apart.
    /// It is 0 if the bytes have a valid checksum of their own, or are missing.
    /// </summary>
    public uint Checksum { get; init; }

    /// <summary>Whether an earlier read has found the same.</summary>
    public bool Repeats(FoundDamage? earlier) =>
        earlier is not null && Kind == earlier.Kind && File == earlier.File && Offset == earlier.Offset
        && Checksum == earlier.Checksum;
}
