namespace RaftAkka.Persistence.Handling;

/// <summary>Why a worker cannot simply continue with its next event.</summary>
internal abstract record Interruption;

/// <summary>The worker no longer owns its slices. This does not count as an event failure.</summary>
internal sealed record ClaimLost : Interruption;

/// <summary>The worker has not got past an event.</summary>
internal abstract record EventFailure(PendingEvent Event, Exception Error) : Interruption;

/// <summary>
/// The event is unreadable, its handler has thrown or timed out, or the servers have refused its effects.
/// </summary>
internal sealed record AttemptFailed(PendingEvent Event, Exception Error) : EventFailure(Event, Error);

/// <summary>
/// The handler could not be created. That is not the event's fault, so it does not count as an attempt.
/// </summary>
internal sealed record HandlerMissing(PendingEvent Event, Exception Error) : EventFailure(Event, Error);

/// <summary>
/// The worker waits for a release that handles the event's class. That does not count as an attempt.
/// </summary>
internal sealed record EventWaits(PendingEvent Event, Exception Error) : EventFailure(Event, Error);

/// <summary>Ends a batch with <see cref="EventWaits"/>.</summary>
internal sealed class EventWaitsException(string reason) : InvalidOperationException(reason);
