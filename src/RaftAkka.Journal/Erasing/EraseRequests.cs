using System.Buffers.Binary;
using System.Security.Cryptography;
using RaftAkka.Persistence.Formats;

namespace RaftAkka.Persistence.Erasing;

/// <summary>Removes an id, and then does what <see cref="ContinueErasing"/> does.</summary>
internal sealed record EraseId(ReadOnlyMemory<byte> Id) : JournalCommand
{
    public override ReadOnlyMemory<byte> Scope => Id;
}

/// <summary>Deletes some keys of any id whose erase is unfinished.</summary>
/// <param name="PermittedId">An id that the sender may write. It only shows the sender's permission.</param>
internal sealed record ContinueErasing(ReadOnlyMemory<byte> PermittedId) : JournalCommand
{
    public override ReadOnlyMemory<byte> Scope => PermittedId;
}

/// <summary>A step has deleted keys. All erases are finished once a step is <see cref="Done"/>.</summary>
/// <param name="HasRemovedId">Whether the step was an <see cref="EraseId"/> of an id that existed.</param>
internal sealed record EraseContinues(bool HasRemovedId) : JournalReply;

/// <summary>Waits for erases after an offset. An id without events has no offset, and is left out.</summary>
internal sealed record PollErases(long After) : JournalQuery<EraseNews>;

/// <summary>The ids that may have been erased between the offset of a poll and the last one.</summary>
/// <param name="LastOffset">The journal's last offset.</param>
/// <param name="Fingerprints">One for each erase; null if the server does not remember them all.</param>
internal sealed record EraseNews(long LastOffset, IReadOnlyList<ushort>? Fingerprints)
{
    /// <summary>It is too short to identify an id, so roles that are limited to others may see it.</summary>
    public static ushort FingerprintOf(ReadOnlySpan<byte> id) =>
        BinaryPrimitives.ReadUInt16BigEndian(SHA256.HashData(id));
}
