using Akka.Actor;
using Akka.Event;
using Akka.Persistence;
using Akka.Persistence.Journal;
using RaftAkka.Cluster.Reminders;

namespace RaftAkka.Cluster.Entities;

/// <summary>
/// A persistent actor whose state is one immutable value. It recovers that state, takes snapshots of it,
/// handles each reminder once, and answers a command that fails with an <see cref="EntityException"/>.
/// Register commands with <c>Command</c>, and store events with <see cref="Store"/>, not <c>Persist</c>.
/// </summary>
/// <typeparam name="TState">The state. Snapshots are serialized as events are.</typeparam>
public abstract class PersistentEntity<TState> : ReceivePersistentActor
    where TState : notnull
{
    private readonly FailureAnswers _failures;
    private readonly Inbox _inbox = new(Context.System, Context.GetLogger());
    private readonly StoppedEntities _stopped = StoppedEntities.Of(Context.System);

    // Akka stashes all other messages during a write, so this lasts until the events are stored.
    private Handling _current = new(Caller: null);
    private long _appliedSequenceNr;
    private long _snapshotSequenceNr;
    private long _sentCount;

    /// <param name="persistenceId">The id of its events in the journal.</param>
    /// <param name="initial">The state before the first event.</param>
    protected PersistentEntity(string persistenceId, TState initial)
    {
        (PersistenceId, State) = (persistenceId, initial);
        _failures = new FailureAnswers(persistenceId);

        // This answer stays if a derived constructor or PreStart throws.
        _stopped.Add(Self, _failures.OfStart);
        Recover<SnapshotOffer>(Restore);
        Recover<object>(stored => stored is not RecoveryCompleted, stored => State = Apply(State, stored));
    }

    /// <inheritdoc/>
    public sealed override string PersistenceId { get; }

    /// <summary>The state after all stored events.</summary>
    protected TState State { get; private set; }

    /// <summary>
    /// The number of events between snapshots. Each snapshot replaces the earlier ones, and all events stay.
    /// Default 100.
    /// </summary>
    protected virtual int SnapshotInterval => 100;

    /// <summary>
    /// Returns the state after an event, and changes nothing. It also runs before a new event is written, so
    /// an event that makes it throw is never stored.
    /// </summary>
    protected abstract TState Apply(TState state, object stored);

    /// <summary>Stores an event with changes of reminders, and then answers with the new state.</summary>
    /// <inheritdoc cref="StoreAll" path="/exception"/>
    protected void Store(object newEvent, params IEnumerable<ReminderChange> reminders) =>
        StoreAll([newEvent], reminders, () => Answer(State));

    /// <summary>Stores events and changes of reminders in one write: all of them, or none.</summary>
    /// <param name="events">At least one event.</param>
    /// <param name="reminders">The changes, such as those of <see cref="Send"/>.</param>
    /// <param name="onStored">Runs with the new state. It usually calls <see cref="Answer"/>.</param>
    /// <exception cref="InvalidOperationException">An earlier write is still open.</exception>
    protected void StoreAll(
        IEnumerable<object> events, IEnumerable<ReminderChange> reminders, Action onStored)
    {
        object[] all = [.. events];
        if (all is [])
            throw new ArgumentException("There is no event to store. Call Answer instead.", nameof(events));
        if (_current.IsWriting)
            throw new InvalidOperationException(
                "The handler has already begun a write. Give all its events to one call of StoreAll.");

        var next = all.Aggregate(
            State, (state, one) => Apply(state, one is Tagged tagged ? tagged.Payload : one));
        if (_current is { Reminder: { } handled, HasStored: false })
            reminders = reminders.Prepend(ReminderChange.Acknowledge(handled));

        var left = all.Length;
        this.PersistAll(all, reminders, _ =>
        {
            _appliedSequenceNr = LastSequenceNr;
            if (--left > 0) return;

            Commit(next);
            onStored();
        });
        _current.IsWriting = true;
    }

    /// <summary>Answers the sender of the present command, if it has one.</summary>
    protected void Answer(object answer) => _current.Caller?.Answer(answer, Context.System);

    /// <summary>
    /// Makes a message for <see cref="Store"/>, which sends it if the event is stored. Another
    /// <see cref="PersistentEntity{TState}"/> handles this entity's messages once each, and in their order.
    /// </summary>
    /// <param name="recipient">Who gets it, as a reminder without a delay.</param>
    /// <param name="message">Serialized as events are, to at most 64 KiB.</param>
    protected ReminderChange Send(Recipient recipient, object message) => ReminderChange.Schedule(
        recipient, Inbox.KeyOfMessage(PersistenceId, LastSequenceNr, _sentCount++), message, TimeSpan.Zero);

    /// <summary>
    /// Handles the reminders and the messages of <see cref="Send"/> that have a type. The entity acknowledges
    /// each in the write of its handler, or else after it. If that fails, the reminder comes again. One that
    /// is canceled, replaced or acknowledged never reaches the handler.
    /// </summary>
    protected void Reminded<TMessage>(Action<TMessage> handler) => _inbox.Add(handler);

    /// <inheritdoc/>
    public override void AroundPreStart()
    {
        base.AroundPreStart();
        _stopped.Remove(Self);
    }

    /// <inheritdoc/>
    public override void AroundPostRestart(Exception reason, object message)
    {
        base.AroundPostRestart(reason, message);
        _stopped.Remove(Self);
    }

    /// <inheritdoc/>
    public override void AroundPreRestart(Exception cause, object? message)
    {
        // The exception of an async handler does not pass AroundReceive. An erase restarts without a message.
        if (message is not null) _current.Caller?.Fail(_failures.OfHandler(cause, _current.HasWritten));
        base.AroundPreRestart(cause, message);
    }

    /// <inheritdoc/>
    public override void AroundPostStop()
    {
        if (_current.IsWriting) _current.Caller?.Fail(_failures.OfStopDuringWrite());
        _stopped.Add(Self, _failures.OfStop);
        base.AroundPostStop();
    }

    /// <inheritdoc/>
    protected override bool AroundReceive(Receive receive, object message)
    {
        var (wasRecovering, sequenceNr) = (IsRecovering, LastSequenceNr);
        try
        {
            base.AroundReceive(delivered => BeginHandling(receive, delivered), message);
            if (message is WriteMessageSuccess && LastSequenceNr != sequenceNr) RequireApplied();
        }
        catch (Exception e) when (wasRecovering)
        {
            // After an exception at RecoveryCompleted, Akka would restart the entity without end.
            OnRecoveryFailure(e);
            Context.Stop(Self);
        }
        catch (Exception e)
        {
            _current.Caller?.Fail(_failures.OfHandler(e, _current.HasWritten));
            throw;
        }

        return true;
    }

    /// <inheritdoc/>
    protected override void Unhandled(object message)
    {
        _current.Caller?.Fail(_failures.OfUnhandled(message));
        base.Unhandled(message);
    }

    /// <inheritdoc/>
    protected override void OnRecoveryFailure(Exception reason, object? message = null)
    {
        _stopped.Add(Self, () => _failures.OfRecovery(reason));
        base.OnRecoveryFailure(reason, message);
    }

    /// <inheritdoc/>
    protected override void OnPersistRejected(Exception cause, object @event, long sequenceNr)
    {
        _current.IsWriting = false;
        _current.Caller?.Fail(_failures.OfRejectedWrite(cause, _current.HasStored));
        base.OnPersistRejected(cause, @event, sequenceNr);
    }

    /// <inheritdoc/>
    protected override void OnPersistFailure(Exception cause, object @event, long sequenceNr)
    {
        _current.Caller?.Fail(_failures.OfFailedWrite(cause, _current.HasStored));
        base.OnPersistFailure(cause, @event, sequenceNr);
    }

    private bool BeginHandling(Receive receive, object message)
    {
        _current = new Handling(CommandSender.Of(message, Sender, Self));
        switch (message)
        {
            case Reminder reminder:
                RunTask(() => HandleAsync(reminder));
                return true;
            case SaveSnapshotSuccess saved:
                DeleteSnapshots(new SnapshotSelectionCriteria(saved.Metadata.SequenceNr - 1));
                return true;
            default:
                return message is DeleteSnapshotsSuccess || receive(message);
        }
    }

    private void Restore(SnapshotOffer offer)
    {
        State = offer.Snapshot is TState state ? state : throw new InvalidOperationException(
            $"Snapshot {offer.Metadata.SequenceNr} is a {offer.Snapshot.GetType().Name}, and the state is a "
            + $"{typeof(TState).Name}. To replay all events instead, override Recovery with "
            + "SnapshotSelectionCriteria.None.");
        _snapshotSequenceNr = offer.Metadata.SequenceNr;
    }

    private void Commit(TState next)
    {
        State = next;
        if (!_current.HasStored) ContinueWithOvertaker();
        _current.IsWriting = false;
        _current.HasStored = true;
        if (LastSequenceNr - _snapshotSequenceNr < SnapshotInterval) return;

        _snapshotSequenceNr = LastSequenceNr;
        SaveSnapshot(State);
    }

    // The state would lack such an event, and so would the next snapshot. The restart replays it.
    private void RequireApplied()
    {
        if (_appliedSequenceNr == LastSequenceNr) return;

        _current.HasStored = true;
        throw new InvalidOperationException(
            "The entity has stored an event with Persist, which does not change its State. Call Store.");
    }

    private async Task HandleAsync(Reminder arrived)
    {
        if (await _inbox.FindNextAsync(arrived).ConfigureAwait(true) is not { } next) return;
        if (_inbox.FindHandler(next) is not { } handler) return;

        var overtaker = next.Id == arrived.Id ? null : arrived;
        _current = new Handling(Caller: null) { Reminder = next, Overtaker = overtaker };
        handler(next.Message);
        if (!_current.IsWriting && await _inbox.TryAcknowledgeAsync(next).ConfigureAwait(true))
            ContinueWithOvertaker();
    }

    private void ContinueWithOvertaker()
    {
        if (_current.Overtaker is { } overtaker) Self.Tell(overtaker, ActorRefs.NoSender);
    }

    /// <summary>One command or reminder, from its arrival until its last write has ended.</summary>
    private sealed record Handling(CommandSender? Caller)
    {
        /// <summary>The reminder that the first write acknowledges.</summary>
        public Reminder? Reminder { get; init; }

        /// <summary>A later message of that reminder's sender, which has arrived first.</summary>
        public Reminder? Overtaker { get; init; }

        public bool IsWriting { get; set; }

        public bool HasStored { get; set; }

        public bool HasWritten => IsWriting || HasStored;
    }
}
