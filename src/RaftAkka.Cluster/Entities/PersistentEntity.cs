using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Dispatch;
using Akka.Event;
using Akka.Persistence;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Persistence.Entities;

namespace RaftAkka.Cluster.Entities;

/// <summary>
/// A persistent actor whose state is what its stored events say. It recovers that state, caches it in
/// snapshots, handles each reminder once, and answers a command that fails with an
/// <see cref="EntityException"/>. Register commands with <c>Command</c>, and store events with
/// <c>Store</c>, not <c>Persist</c>.
/// </summary>
/// <typeparam name="TState">The state. Snapshots are serialized as events are.</typeparam>
public abstract class PersistentEntity<TState> : PersistentEntityBase
    where TState : notnull
{
    private readonly IActorRef _self = Context.Self;
    private readonly EntityValues _values = EntityValues.Of(Context.System);
    private readonly StoppedEntities _stopped = StoppedEntities.Of(Context.System);
    private readonly HandlerTasks _tasks = new();
    private readonly FailureAnswers _failures;
    private readonly EntityState<TState> _state;
    private readonly SnapshotCache<TState> _snapshots;
    private readonly EntityRecovery<TState> _recovery;
    private readonly EntityWriter<TState> _writer;
    private readonly ReminderReceiver<TState> _reminders;

    // Akka stashes all other messages during a write, so this lasts until the events are stored.
    private Handling _current = new(caller: null);
    private bool _isStarting = true;
    private long _sentCount;

    /// <param name="persistenceId">The id of its events in the journal.</param>
    /// <param name="initial">The state before the first event. Share no mutable one between entities.</param>
    protected PersistentEntity(string persistenceId, TState initial)
    {
        PersistenceId = persistenceId;
        _snapshots = new SnapshotCache<TState>(this, Context, _values, () => StateVersion);
        _failures = new FailureAnswers(persistenceId);
        _state = new EntityState<TState>(initial, Apply);
        _recovery = new EntityRecovery<TState>(this, Context, _state, _snapshots, OnRecover);
        _writer = new EntityWriter<TState>(this, Context, _state, _snapshots, () => SnapshotInterval);
        _reminders = new ReminderReceiver<TState>(Context, ReminderHandlers, _tasks, _writer);

        // This answer stays if a derived constructor or PreStart throws.
        _stopped.Add(Self, _failures.OfStart);

        // This first handler matches only what the derived class must not see.
        Recover<object>(recovered => !_recovery.Take(recovered), _ => { });
    }

    /// <inheritdoc/>
    public sealed override string PersistenceId { get; }

    /// <summary>In <see cref="Apply"/>, the number of its event. Elsewhere, that of the last one.</summary>
    public new long LastSequenceNr => _state.EventNumber ?? base.LastSequenceNr;

    /// <summary>The state after all stored events. Only <see cref="Apply"/> may change it.</summary>
    protected TState State => _state.Value;

    /// <summary>
    /// The sender of the present message. If that is <c>AskEntityAsync</c>, what you tell it is checked as
    /// an <see cref="Answer"/> is.
    /// </summary>
    protected new IActorRef Sender =>
        ReplyAddress.IsOfRemoteRequest(base.Sender) ? RemoteCaller.For(base.Sender, _values) : base.Sender;

    /// <summary>
    /// The number of events between snapshots. Each snapshot replaces the earlier ones, and all events stay.
    /// Default 100.
    /// </summary>
    protected virtual int SnapshotInterval => 100;

    /// <summary>
    /// Change this when <see cref="Apply"/> or the initial state gives another result for old events. The
    /// entity then replays them in place of its snapshot, as it does after a change of the state's members.
    /// Default 1.
    /// </summary>
    protected virtual int StateVersion => 1;

    /// <summary>Saves the state at once, or, during a write, when that is stored.</summary>
    public new void SaveSnapshot(object snapshot) => _writer.SaveSnapshot(_current, snapshot);

    /// <summary>Runs a handler when the present write is stored, or at once if there is none.</summary>
    public new void DeferAsync<TEvent>(TEvent evt, Action<TEvent> handler) =>
        _current.Defer(() => Awaited(handler)(evt));

    /// <inheritdoc cref="DeferAsync{TEvent}(TEvent, Action{TEvent})"/>
    public new void DeferAsync<TEvent>(TEvent evt, Func<TEvent, Task> handler) =>
        DeferAsync(evt, InTask(handler));

    /// <summary>
    /// Returns the state after an event, and changes nothing but that state. It runs before a new event is
    /// written, so an event that makes it throw is never stored.
    /// </summary>
    protected abstract TState Apply(TState state, object stored);

    /// <summary>Stores an event with changes of reminders, and then answers with the new state.</summary>
    /// <exception cref="InvalidOperationException">An earlier write is still open.</exception>
    protected void Store(object newEvent, params IEnumerable<ReminderChange> reminders) =>
        Write([newEvent], reminders, () =>
        {
            if (_current.Caller is { ExpectsReply: true }) Answer(State);
        });

    /// <summary>Stores an event with changes of reminders, and then gives an answer of your choice.</summary>
    /// <param name="newEvent">The event.</param>
    /// <param name="answer">Makes the answer from the new state.</param>
    /// <param name="reminders">The changes, such as those of <see cref="Send"/>.</param>
    /// <exception cref="InvalidOperationException">An earlier write is still open.</exception>
    protected void Store(
        object newEvent, Func<TState, object> answer, params IEnumerable<ReminderChange> reminders) =>
        Write([newEvent], reminders, () => Answer(answer(State)));

    /// <summary>Stores events and changes of reminders in one write: all of them, or none.</summary>
    /// <param name="events">At least one event.</param>
    /// <param name="reminders">The changes, such as those of <see cref="Send"/>.</param>
    /// <param name="onStored">
    /// Runs with the new state, and usually calls <see cref="Answer"/>. If it is async, the next message
    /// waits for it.
    /// </param>
    /// <exception cref="InvalidOperationException">An earlier write is still open.</exception>
    protected void StoreAll(
        IEnumerable<object> events, IEnumerable<ReminderChange> reminders, Action onStored) =>
        Write([.. events], reminders, Awaited(onStored));

    /// <summary>Answers the sender of the present message, if it has one.</summary>
    protected void Answer(object answer)
    {
        if (IsInHandler()) _current.Caller?.Answer(EntityState<TState>.Detach(answer), _values);
    }

    /// <summary>
    /// Refuses the present command for a business reason. Its caller gets an <see cref="EntityException"/>
    /// with <see cref="EntityFailure.Refused"/>. The handler must then store nothing.
    /// </summary>
    /// <param name="reason">The message of that exception.</param>
    /// <exception cref="InvalidOperationException">The command has begun a write.</exception>
    protected void RefuseCommand(string reason)
    {
        ArgumentException.ThrowIfNullOrEmpty(reason);
        if (!IsInHandler()) return;
        if (_current.HasWritten)
            throw new InvalidOperationException("A command cannot be refused after Store. Decide first.");

        _current.IsRefused = true;
        if (_current.Caller is { } caller) caller.Refuse(new(EntityFailure.Refused, reason), _values);
        else Log.Warning("The entity has refused a message that has no sender to tell: {0}", reason);
    }

    /// <summary>
    /// Makes a message for <c>Store</c>, which sends it if the event is stored. Another
    /// <see cref="PersistentEntity{TState}"/> handles this entity's messages once each, and in their order.
    /// </summary>
    /// <param name="recipient">Who gets it, as a reminder without a delay.</param>
    /// <param name="message">Serialized as events are, to at most 64 KiB.</param>
    protected ReminderChange Send(Recipient recipient, object message) => ReminderChange.Schedule(
        recipient, Inbox.KeyOfMessage(PersistenceId, LastSequenceNr, _sentCount++), message, TimeSpan.Zero);

    /// <summary>
    /// Handles the reminders and the messages of <see cref="Send"/> that have a type, until another handler
    /// for that type replaces this one. When the handler has ended, the entity acknowledges the reminder,
    /// together with the handler's events. If the handler throws, it stores nothing, and the reminder comes
    /// again. So does one that it stashes. One that is canceled, replaced or acknowledged never reaches it.
    /// </summary>
    protected void Reminded<TMessage>(Action<TMessage> handler) =>
        ReminderHandlers.Set<TMessage>(message => AsyncVoidCall.RunAsync(() => handler(message)));

    /// <inheritdoc cref="Reminded{TMessage}(Action{TMessage})"/>
    [OverloadResolutionPriority(1)]
    protected void Reminded<TMessage>(Func<TMessage, Task> handler) => ReminderHandlers.Set(handler);

    /// <inheritdoc cref="Reminded{TMessage}(Action{TMessage})"/>
    protected void Reminded<TMessage>(Func<TMessage, ValueTask> handler) =>
        ReminderHandlers.Set<TMessage>(message => handler(message).AsTask());

    /// <inheritdoc/>
    public override void AroundPreStart()
    {
        PrepareStart();
        base.AroundPreStart();
        _stopped.Remove(Self);
    }

    /// <inheritdoc/>
    public override void AroundPostRestart(Exception reason, object message)
    {
        PrepareStart();
        _writer.FollowsDiscard = reason is StateDiscardedException;
        base.AroundPostRestart(reason, message);
        _stopped.Remove(Self);
    }

    /// <inheritdoc/>
    public override void AroundPreRestart(Exception cause, object? message)
    {
        // A task that Akka's own methods have started fails only here. An erase restarts without a message.
        if (message is not null) FailHandling(cause);
        else FailIfUnfinished();
        base.AroundPreRestart(cause, message);
    }

    /// <inheritdoc/>
    public override void AroundPostStop()
    {
        if (_current.Write is not null) _current.Caller?.Fail(_failures.OfStopDuringWrite());
        FailIfUnfinished();
        _stopped.Add(Self, _failures.OfStop);
        base.AroundPostStop();
    }

    /// <inheritdoc/>
    protected override bool AroundReceive(Receive receive, object message)
    {
        var (wasRecovering, sequenceNr) = (IsRecovering, LastSequenceNr);
        _isStarting = wasRecovering;

        // An override of OnPersistRejected need not call this class.
        if (message is WriteMessageRejected { Persistent: var rejected }
            && _current.Write?.Events.Has(rejected.Payload) == true)
            _writer.OnRejected(_current);
        try
        {
            if ((wasRecovering ? _recovery.Intercept(message) : message) is { } passed)
                base.AroundReceive(delivered => BeginHandling(receive, delivered), passed);
            if (message is WriteMessageSuccess && LastSequenceNr != sequenceNr)
                _writer.RequireApplied(_current);
        }
        catch (StateDiscardedException e)
        {
            // This is no fault, so the supervisor neither logs nor counts it, and cannot resume the entity.
            ((IInternalActorRef)Self).Suspend();
            ((IInternalActorRef)Self).Restart(e);
        }
        catch (Exception e) when (wasRecovering)
        {
            FailRecovery(e);
        }
        catch (Exception e)
        {
            FailHandling(e);
            throw;
        }

        return true;
    }

    /// <inheritdoc/>
    protected override void Unhandled(object message)
    {
        // The base class has handled these.
        if (IsRecovering || message is SaveSnapshotSuccess or DeleteSnapshotsSuccess) return;

        _current.Caller?.Fail(message is Status.Failure { Cause: { } cause }
            ? _failures.OfPipedFailure(cause)
            : _failures.OfUnhandled(message));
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
        _current.Caller?.Fail(_failures.OfRejectedWrite(cause, _current.HasStored));
        base.OnPersistRejected(cause, @event, sequenceNr);
    }

    /// <inheritdoc/>
    protected override void OnPersistFailure(Exception cause, object @event, long sequenceNr)
    {
        _current.Caller?.Fail(_failures.OfFailedWrite(cause, _current.HasStored));
        base.OnPersistFailure(cause, @event, sequenceNr);
    }

    private protected sealed override void StartTask(Func<Task> work)
    {
        if (_tasks.AreRunning) _tasks.Join(work);
        else if (_current.IsInWriteCallback) _current.Postponed.Add(work);
        else if (IsRecovering) ActorTaskScheduler.RunTask(() => RunHandlerAsync(work));
        else StartAkkaTask(() => RunHandlerAsync(work));
    }

    private void PrepareStart()
    {
        Stash = new WatchedStash(Stash, () => _current.OnStash());
        _recovery.Begin();
    }

    private void Write(object[] events, IEnumerable<ReminderChange> reminders, Action onStored)
    {
        if (events is [])
            throw new ArgumentException("There is no event to store. Call Answer instead.", nameof(events));

        if (IsInHandler()) _writer.Begin(_current, events, reminders, onStored);
    }

    // Only a running handler gets an exception. Elsewhere it would be lost, or would end the process.
    private bool IsInHandler()
    {
        if (_self.Equals(ActorCell.GetCurrentSelfOrNoSender()) && !_tasks.HaveLeftCaller) return true;

        const string Mistake =
            "Store, Answer or RefuseCommand was called outside the entity's handler, and has had no effect. "
            + "Await your tasks in an async handler, without ConfigureAwait(false), or use PipeTo.";
        Log.Error(Mistake);
        return _tasks.IncludeCaller ? throw new InvalidOperationException(Mistake) : false;
    }

    private bool BeginHandling(Receive receive, object message)
    {
        if (StashProbe.Owns(receive)) return receive(message);
        if (message is Continuation next)
        {
            if (next.Handling == _current) StartTask(() => _current.RunPostponedAsync(_tasks));
            return true;
        }

        _current = new Handling(CallerOf(message));
        if (!_state.NeedsRecovery) return Dispatch(receive, message);

        // After an exception, Akka returns all commands that it has stashed, so they keep their order.
        Stash.Stash();
        throw new StateDiscardedException();
    }

    // Two entities whose handlers for all messages answer with failures would do that without end.
    private CommandSender? CallerOf(object message) =>
        message is not Reminder && CommandSender.Of(message, base.Sender, Self) is { } one
        && (one.ExpectsReply || HasNamed(message))
            ? one
            : null;

    private bool Dispatch(Receive receive, object message)
    {
        switch (message)
        {
            case Reminder reminder:
                StartTask(() => _reminders.HandleAsync(reminder, _current));
                return true;
            case SaveSnapshotSuccess saved:
                var outcome = _snapshots.OnSaved(saved);
                return !HasNamed(outcome) || receive(outcome);
            case DeleteSnapshotsSuccess:
                return !HasNamed(message) || receive(message);
            case var _ when ReplyAddress.HasArrivedChanged(message, base.Sender) && _values.ReadsBack:
                Sender.Tell(new CommandArrivedChanged());
                return true;
            default:
                return receive(message);
        }
    }

    private async Task RunHandlerAsync(Func<Task> work)
    {
        try
        {
            await _tasks.RunAsync(work).ConfigureAwait(true);
        }
        catch (Exception e) when (_isStarting)
        {
            FailRecovery(e);
        }
        catch (Exception e)
        {
            FailHandling(e);
            throw;
        }
    }

    // After an exception at RecoveryCompleted, Akka would restart the entity without end.
    private void FailRecovery(Exception cause)
    {
        OnRecoveryFailure(cause);
        Context.Stop(Self);
    }

    private void FailHandling(Exception cause) =>
        _current.Caller?.Fail(_failures.OfHandler(cause, _current.HasWritten));

    private void FailIfUnfinished()
    {
        if ((_tasks.AreRunning || _current.Postponed is not []) && _current.Caller is { IsWaiting: true } ask)
            ask.Fail(_failures.OfInterruption());
    }

    private sealed class StateDiscardedException()
        : Exception("The entity recovers, because its state may differ from its stored events.");
}
