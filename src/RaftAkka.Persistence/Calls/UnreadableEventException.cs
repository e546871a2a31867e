using System.Runtime.Serialization;

namespace RaftAkka.Persistence.Calls;

/// <summary>A serializer, the event mender or an event adapter has failed on an event of a query.</summary>
public sealed class UnreadableEventException : SerializationException
{
    internal UnreadableEventException(long offset, DecodeFailure failure)
        : base(
            $"The event at offset {offset}, number {failure.SequenceNr} of \"{failure.PersistenceId}\", "
            + $"cannot be read: {failure.Reason} To skip it, start the query after it, or give the stream a "
            + "supervision strategy that resumes.",
            failure.Cause) =>
        (Offset, PersistenceId, SequenceNr) = (offset, failure.PersistenceId, failure.SequenceNr);

    /// <summary>The event's offset. A query from this offset begins with the next event.</summary>
    public long Offset { get; }

    /// <summary>The event's persistence id.</summary>
    public string PersistenceId { get; }

    /// <summary>The event's sequence number.</summary>
    public long SequenceNr { get; }
}
