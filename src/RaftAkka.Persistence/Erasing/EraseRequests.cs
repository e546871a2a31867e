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
