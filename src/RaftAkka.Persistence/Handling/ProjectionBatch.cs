using RaftAkka.Persistence.Formats;

namespace RaftAkka.Persistence.Handling;

/// <summary>
/// The progress of a handler through some events, which the worker then stores with one offset. The handler's
/// thread advances it, while the worker's thread looks at it, takes the results so far, or closes it.
/// </summary>
/// <param name="clock">Measures the handler's time.</param>
/// <param name="events">The events that the batch may take, at least one.</param>
/// <param name="end">The offset that the worker has reached after all of them.</param>
internal sealed class ProjectionBatch(TimeProvider clock, ArraySegment<PendingEvent> events, long end)
{
    // With the effects of one more event, a batch stays within the bytes of a command.
    private const int FullBytes = 256 * 1024;

    // The time of handlers after which the offset is stored, and so about the work that a crash repeats.
    private static readonly TimeSpan FullTime = TimeSpan.FromMilliseconds(250);

    private readonly Lock _lock = new();
    private readonly List<HandledEvent> _handled = [];
    private int _position;
    private int _bytes;
    private int _reminderEdits;
    private long _start;
    private long _eventStart;
    private Phase _phase;

    private enum Phase { Between, Creating, Handling, Closed }

    /// <summary>Whether the batch ends after its first event.</summary>
    public bool IsSingle { get; init; }

    /// <summary>Why the batch has ended early. Read it when the handler has ended, or is timed out.</summary>
    public EventFailure? Failure { get; private set; }

    /// <summary>All events up to this offset are handled.</summary>
    public long Offset
    {
        get
        {
            lock (_lock) return _position < events.Count ? events[_position].Offset - 1 : end;
        }
    }

    /// <summary>The event that the application's code works on now, and for how long.</summary>
    public (PendingEvent Event, TimeSpan Time)? Running
    {
        get
        {
            lock (_lock)
                return _phase is Phase.Creating or Phase.Handling
                    ? (events[_position], clock.GetElapsedTime(_eventStart))
                    : null;
        }
    }

    /// <summary>Begins to create the handler for the first event.</summary>
    /// <returns>False if the batch is closed.</returns>
    public bool TryBeginCreating()
    {
        lock (_lock)
        {
            if (_phase == Phase.Closed) return false;

            _eventStart = clock.GetTimestamp();
            _phase = Phase.Creating;
            return true;
        }
    }

    /// <summary>Begins the next event.</summary>
    /// <returns>False if the batch is full or closed, or has no more events.</returns>
    public bool TryBegin(out PendingEvent next)
    {
        lock (_lock)
        {
            next = default;
            _eventStart = clock.GetTimestamp();
            if (_position == 0) _start = _eventStart;
            if (_phase == Phase.Closed || _position == events.Count || (_position > 0 && IsFull()))
                return false;

            next = events[_position];
            _phase = Phase.Handling;
            return true;
        }
    }

    /// <summary>Ends the running event. A closed batch ignores that.</summary>
    /// <param name="handled">Null if the event has no effects.</param>
    public void Complete(HandledEvent? handled)
    {
        lock (_lock)
        {
            if (_phase == Phase.Closed) return;

            _phase = Phase.Between;
            _position++;
            if (handled is null) return;

            _handled.Add(handled);
            _bytes += handled.Bytes;
            _reminderEdits += handled.ReminderEdits;
        }
    }

    /// <summary>Closes the batch with a failure of the running event. A closed batch ignores that.</summary>
    public void Fail(Exception error)
    {
        lock (_lock)
        {
            if (_phase == Phase.Creating) Failure = new HandlerMissing(events[_position], error);
            if (_phase == Phase.Handling)
                Failure = error is EventWaitsException
                    ? new EventWaits(events[_position], error)
                    : new AttemptFailed(events[_position], error);
            _phase = Phase.Closed;
        }
    }

    /// <summary>Fails the running event if its time is up.</summary>
    public bool TryTimeOut(TimeSpan limit)
    {
        lock (_lock)
        {
            if (Running is not { } running || running.Time < limit) return false;

            Fail(new TimeoutException(
                $"The handler has not ended within its HandlerTimeout of {limit:c}, so its token was "
                + "canceled."));
            return true;
        }
    }

    /// <summary>Whatever the handler does from now on is neither a result nor a failure.</summary>
    public void Close()
    {
        lock (_lock) _phase = Phase.Closed;
    }

    /// <summary>Removes and returns the events with effects, up to an offset.</summary>
    public List<HandledEvent> TakeUpTo(long offset)
    {
        lock (_lock)
        {
            var taken = _handled.FindAll(handled => handled.Event.Offset <= offset);
            _handled.RemoveRange(0, taken.Count);
            return taken;
        }
    }

    private bool IsFull() => IsSingle || _bytes >= FullBytes
        || _reminderEdits >= JournalLimits.ReminderEditsMax
        || clock.GetElapsedTime(_start, _eventStart) >= FullTime;
}
