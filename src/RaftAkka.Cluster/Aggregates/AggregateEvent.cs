using RaftAkka.Persistence.Headers;

namespace RaftAkka.Cluster.Aggregates;

/// <summary>One event in the history of an aggregate.</summary>
/// <param name="Version">
/// The event's sequence number. Numbers increase, with gaps after an erase or a restore, and where an
/// upcaster drops an event. If an event adapter splits a stored event, all parts have the same number.
/// </param>
/// <param name="Timestamp">
/// When it was stored, in UTC, by the clock of the aggregate's instance. So a later event can have an earlier
/// time.
/// </param>
/// <param name="Event">The event, as <c>Apply</c> gets it.</param>
/// <param name="Headers">
/// The headers of the command or message that caused it; empty if there are none.
/// </param>
public sealed record AggregateEvent(
    long Version, DateTimeOffset Timestamp, object Event, EventHeaders Headers);
