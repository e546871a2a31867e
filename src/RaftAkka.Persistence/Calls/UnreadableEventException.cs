using System.Runtime.Serialization;

namespace RaftAkka.Persistence.Calls;

/// <summary>A serializer or an event adapter has failed on an event of a query.</summary>
public sealed class UnreadableEventException : SerializationException
{
    internal UnreadableEventException(long offset, string persistenceId, long sequenceNr, Exception cause)
        : base(
            $"The event at offset {offset}, number {sequenceNr} of \"{persistenceId}\", cannot be read: "
            + $"{cause.Message.TrimEnd('.')}. Correct its serializer or adapter. To skip it, start the query "
            + "after it, or give the stream a supervision strategy that resumes.",
            cause) =>
        (Offset, PersistenceId, SequenceNr) = (offset, persistenceId, sequenceNr);

    /// <summary>The event's offset. A query from this offset begins with the next event.</summary>
    public long Offset { get; }

    /// <summary>The event's persistence id.</summary>
    public string PersistenceId { get; }

    /// <summary>The event's sequence number.</summary>
    public long SequenceNr { get; }
}
