using RaftAkka.Persistence.Headers;

namespace RaftAkka.Cluster.Aggregates;

/// <summary>One event in the history of an aggregate.</summary>
/// <param name="Version">
/// The event's number. Numbers rise, and skip after an erase or a restore. The events that an event adapter
/// makes of one stored event share it, and the number of an event that an upcaster drops is missing.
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
