using System.Runtime.ExceptionServices;
using Akka.Persistence.Query;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Persistence.Formats;

namespace RaftAkka.Cluster.Projections;

/// <summary>Handles the events of a projection.</summary>
public interface IProjectionHandler
{
    /// <summary>
    /// Handles one event. A worker waits for each call, so the events come in the journal's order. Several
    /// workers call at the same time, and keep only the order of each id. After a crash or a failure, events
    /// are redelivered. The offset may be stored as soon as the task ends, so do not buffer work for a later
    /// call.
    /// </summary>
    /// <param name="envelope">The event, as a persistence query would return it.</param>
    /// <param name="context">Collects the effects to store with the event's offset.</param>
    Task HandleAsync(EventEnvelope envelope, ProjectionContext context);
}

/// <summary>
/// Collects a handler's effects for one event. They are stored exactly once, or not at all if the handler
/// throws. A call that exceeds a limit throws, and the event fails even if the handler catches the exception.
/// Use it from one thread at a time, until the handler's task ends. To test a handler, create a context and
/// inspect its contents.
/// </summary>
/// <param name="cancellationToken">See <see cref="CancellationToken"/>.</param>
public sealed class ProjectionContext(CancellationToken cancellationToken = default)
{
    private const decimal AmountMax = 1e19m;
    private const int CallsMax = 10_000;

    private readonly List<(string, object)> _emitted = [];
    private readonly List<(string, decimal)> _added = [];
    private readonly List<ReminderChange> _reminderChanges = [];
    private readonly List<(Type, string, object)> _sent = [];
    private ExceptionDispatchInfo? _refusal;
    private volatile bool _isClosed;
    private int _part;

    /// <summary>
    /// Is canceled when the worker abandons this handler: when the worker stops or is replaced, after a
    /// failure, at the <see cref="ProjectionOptions.HandlerTimeout"/>, and on a pause, reset, removal or
    /// skip.
    /// </summary>
    public CancellationToken CancellationToken => cancellationToken;

    /// <summary>
    /// The zero-based index of this event among the parts that an event adapter made from one stored event.
    /// The parts share an offset and a sequence number, and all are redelivered if one fails.
    /// </summary>
    public int Part { get => _part; init => _part = value; }

    /// <summary>The arguments of the calls of <see cref="Emit"/>.</summary>
    public IReadOnlyList<(string PersistenceId, object Event)> Emitted => _emitted;

    /// <summary>The arguments of the calls of <see cref="Add"/>.</summary>
    public IReadOnlyList<(string Key, decimal Amount)> Added => _added;

    /// <summary>The arguments of the calls of <see cref="ChangeReminder"/>.</summary>
    public IReadOnlyList<ReminderChange> ReminderChanges => _reminderChanges;

    /// <summary>The arguments of the calls of <see cref="Send"/>.</summary>
    public IReadOnlyList<(Type Aggregate, string Id, object Message)> Sent => _sent;

    /// <summary>Null in an application's unit test.</summary>
    internal EventEffects? Effects { get; init; }

    /// <summary>
    /// Appends an event to a persistence id. Event adapters and <c>Tagged</c> work as for <c>Persist</c>.
    /// The event gets the headers of the handled one. Do not change the object after the call.
    /// </summary>
    public void Emit(string persistenceId, object @event)
    {
        ArgumentException.ThrowIfNullOrEmpty(persistenceId);
        ArgumentNullException.ThrowIfNull(@event);
        Take(
            _emitted, (persistenceId, @event),
            static (effects, call) => effects.Emit(call.Item1, call.Item2));
    }

    /// <summary>
    /// Adds an amount of at most ±10^19 to one of the projection's totals, which begin at 0.
    /// </summary>
    public void Add(string key, decimal amount)
    {
        ArgumentNullException.ThrowIfNull(key);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(Math.Abs(amount), AmountMax, nameof(amount));
        Take(_added, (key, amount), static (effects, call) => effects.Add(call.Item1, call.Item2));
    }

    /// <summary>
    /// Sends a message to an aggregate, with the handled event's headers. The aggregate handles each message
    /// of this projection once, in the order in which the projection has stored them. An erase of the handled
    /// event's id leaves the message pending. Do not change the object after the call.
    /// </summary>
    /// <typeparam name="TAggregate">A class that this instance has added.</typeparam>
    /// <param name="id">The aggregate's id.</param>
    /// <param name="message">Up to 64 KiB, of a type for which the class has a handler.</param>
    public void Send<TAggregate>(string id, object message)
        where TAggregate : Aggregate
    {
        ArgumentException.ThrowIfNullOrEmpty(id);
        ArgumentNullException.ThrowIfNull(message);
        Take(
            _sent, (typeof(TAggregate), id, message),
            static (effects, call) => effects.Send(call.Item1, call.Item2, call.Item3));
    }

    /// <summary>
    /// Schedules or cancels a reminder. The reminders must be in the projection's journal. An erase of the
    /// handled event's id removes what this has scheduled. To reach an aggregate at once, use
    /// <see cref="Send"/>. Do not change the message after the call.
    /// </summary>
    public void ChangeReminder(ReminderChange change)
    {
        ArgumentNullException.ThrowIfNull(change);
        Take(_reminderChanges, change, static (effects, call) => effects.ChangeReminder(call));
    }

    /// <summary>
    /// Ends one part of the event. It rethrows the context's first exception, which the handler may have
    /// caught.
    /// </summary>
    internal void EndPart()
    {
        _refusal?.Throw();
        _part++;
    }

    internal void Close() => _isClosed = true;

    private void Take<TCall>(List<TCall> calls, TCall call, Action<EventEffects, TCall> encode)
    {
        if (_isClosed)
            throw new InvalidOperationException(
                "The handler's task has ended, or its worker has given it up, so this was not stored. Await "
                + "all work in the handler, and heed its CancellationToken.");

        _refusal?.Throw();
        try
        {
            calls.Add(call);
            RequireCounts();
            if (Effects is not null) encode(Effects, call);
        }
        catch (Exception e)
        {
            calls.RemoveAt(calls.Count - 1);
            _refusal = ExceptionDispatchInfo.Capture(e);
            throw;
        }
    }

    private void RequireCounts()
    {
        if (_emitted.Count + _added.Count > CallsMax)
            throw new ArgumentException(
                $"For one event, the handler emits or adds more than {CallsMax} times. Nothing of it was "
                + "stored. Make fewer calls.");
        if (_reminderChanges.Count + _sent.Count > JournalLimits.ReminderEditsMax)
            throw new ArgumentException(
                $"For one event, the handler has more than {JournalLimits.ReminderEditsMax} messages and "
                + "changes of reminders. Nothing of it was stored. Make fewer calls.");
    }
}
