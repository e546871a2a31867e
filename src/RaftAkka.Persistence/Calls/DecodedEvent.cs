using System.Runtime.Serialization;
using Akka.Persistence;

namespace RaftAkka.Persistence.Calls;

/// <summary>What has become of a stored event.</summary>
/// <param name="Event">Null after a failure, and if the event mender has returned none.</param>
/// <param name="IsMended">Whether the event mender has answered for it.</param>
/// <param name="Failure">Why it cannot be read; null if it can.</param>
internal readonly record struct DecodedEvent(
    IPersistentRepresentation? Event, bool IsMended, DecodeFailure? Failure)
{
    /// <exception cref="SerializationException">The event cannot be read; the message names it.</exception>
    public IPersistentRepresentation? OrThrow() => Failure is null
        ? Event
        : throw new SerializationException(
            $"Event {Failure.SequenceNr} of \"{Failure.PersistenceId}\" cannot be deserialized: "
            + Failure.Reason,
            Failure.Cause);
}

/// <summary>Why an event cannot be read.</summary>
/// <param name="PersistenceId">The event's persistence id.</param>
/// <param name="SequenceNr">The event's sequence number.</param>
/// <param name="Reason">Sentences with the error and the cure.</param>
/// <param name="Cause">The exception.</param>
internal sealed record DecodeFailure(string PersistenceId, long SequenceNr, string Reason, Exception Cause)
{
    /// <summary>Whether the event mender has thrown an exception of its own.</summary>
    public bool IsOfMender { get; init; }
}
