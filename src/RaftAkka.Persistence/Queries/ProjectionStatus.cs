namespace RaftAkka.Persistence.Queries;

/// <summary>How far a projection has got.</summary>
/// <param name="Name">The projection's name.</param>
/// <param name="Tag">The tag of its events; null for all events.</param>
/// <param name="Workers">The number of its workers.</param>
/// <param name="IsPaused">Whether it is paused.</param>
/// <param name="Offset">All its events up to this offset are handled or skipped, and that is stored.</param>
/// <param name="LastOffset">The journal's last offset, which equals <c>Offset</c> at the end.</param>
/// <param name="Lag">The age of the oldest event that it has not handled; zero at the end.</param>
/// <param name="Skipped">The number of events that it has skipped since its last reset.</param>
/// <param name="Failures">
/// For each worker that retries an event, that event and its last error. For one that is otherwise stuck at
/// an event, as in a handler that runs long, a sentence.
/// </param>
public sealed record ProjectionStatus(
    string Name, string? Tag, int Workers, bool IsPaused, long Offset, long LastOffset, TimeSpan Lag,
    long Skipped, IReadOnlyList<string> Failures)
{
    /// <inheritdoc cref="Projections.ProjectionRecord.HasLoss"/>
    internal bool HasLoss { get; init; }
}

/// <summary>An event that a projection has given up on.</summary>
/// <param name="PersistenceId">The event's id.</param>
/// <param name="SequenceNr">The event's sequence number.</param>
/// <param name="Offset">The event's offset.</param>
/// <param name="Time">When it was skipped.</param>
/// <param name="Error">The type and the beginning of the message of its last exception.</param>
public sealed record SkippedEvent(
    string PersistenceId, long SequenceNr, long Offset, DateTimeOffset Time, string Error);
