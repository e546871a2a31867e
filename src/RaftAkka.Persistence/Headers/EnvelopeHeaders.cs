using System.Runtime.CompilerServices;
using Akka.Persistence.Query;

namespace RaftAkka.Persistence.Headers;

/// <summary>The headers of the events that views, projections and queries get.</summary>
public static class EnvelopeHeaders
{
    // Akka's envelope is sealed, and has no member for them. Only one with headers has an entry.
    private static readonly ConditionalWeakTable<EventEnvelope, EventHeaders> ByEnvelope = [];

    /// <summary>
    /// The headers that are stored with the event; empty if it has none. They belong to this object, so an
    /// envelope that you copy or serialize lacks them.
    /// </summary>
    public static EventHeaders GetHeaders(this EventEnvelope envelope)
    {
        ArgumentNullException.ThrowIfNull(envelope);
        return ByEnvelope.TryGetValue(envelope, out var headers) ? headers : EventHeaders.Empty;
    }

    /// <summary>A copy of an envelope with these headers, as for the unit test of a handler.</summary>
    public static EventEnvelope WithHeaders(this EventEnvelope envelope, EventHeaders headers)
    {
        ArgumentNullException.ThrowIfNull(envelope);
        ArgumentNullException.ThrowIfNull(headers);
        return new EventEnvelope(
            envelope.Offset, envelope.PersistenceId, envelope.SequenceNr, envelope.Event, envelope.Timestamp,
            envelope.Tags).Attach(headers);
    }

    /// <summary>Gives a new envelope its headers, and returns it.</summary>
    internal static EventEnvelope Attach(this EventEnvelope envelope, EventHeaders headers)
    {
        if (headers.Count > 0) ByEnvelope.Add(envelope, headers);
        return envelope;
    }
}
