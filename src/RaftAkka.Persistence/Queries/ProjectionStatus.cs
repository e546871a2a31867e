namespace RaftAkka.Persistence.Queries;

/// <summary>A projection's progress.</summary>
/// <param name="Name">The projection's name.</param>
/// <param name="Tag">The tag of its events; null for all events.</param>
/// <param name="Workers">The number of its workers.</param>
/// <param name="IsPaused">Whether it is paused.</param>
/// <param name="Offset">The stored offset, up to which all its events have been handled or skipped.</param>
/// <param name="LastOffset">The journal's last offset; equal to <c>Offset</c> when caught up.</param>
/// <param name="Lag">The age of the oldest unhandled event; zero when caught up.</param>
/// <param name="Skipped">The number of events that it has skipped since its last reset.</param>
/// <param name="Failures">
/// One text for each stuck worker. If the worker is retrying an event, it gives the event and its last error.
/// Otherwise it describes the cause, such as a long-running handler.
/// </param>
public sealed record ProjectionStatus(
    string Name, string? Tag, int Workers, bool IsPaused, long Offset, long LastOffset, TimeSpan Lag,
    long Skipped, IReadOnlyList<string> Failures)
{
    /// <inheritdoc cref="Projections.ProjectionRecord.HasLoss"/>
    internal bool HasLoss { get; init; }
}

/// <summary>An event that a projection has given up on.</summary>
/// <param name="PersistenceId">The event's persistence id.</param>
/// <param name="SequenceNr">The event's sequence number.</param>
/// <param name="Offset">The event's offset.</param>
/// <param name="Time">When it was skipped.</param>
/// <param name="Error">The type and the beginning of the message of its last exception.</param>
public sealed record SkippedEvent(
    string PersistenceId, long SequenceNr, long Offset, DateTimeOffset Time, string Error);
