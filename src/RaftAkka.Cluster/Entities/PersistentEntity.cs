using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Event;
using Akka.Persistence;
using RaftAkka.AkkaInternals;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Persistence.Calls;
using RaftAkka.Telemetry;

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
    private readonly EntityValues _values = EntityValues.Of(Context.System);
    private readonly StoppedEntities _stopped = StoppedEntities.Of(Context.System);
    private readonly FailureAnswers _failures;
    private readonly EntityState<TState> _state;
    private readonly EntityRecovery<TState> _recovery;
    private readonly EntityWriter<TState> _writer;
    private readonly EntityReplies _replies;
    private readonly EntityDispatcher<TState> _dispatcher;
    private long _sentCount;

    /// <param name="persistenceId">The id of its events in the journal.</param>
    /// <param name="initial">The state before the first event. Share no mutable one between entities.</param>
    protected PersistentEntity(string persistenceId, TState initial)
    {
        PersistenceId = persistenceId;
        var snapshots = new SnapshotCache<TState>(this, Context, _values, () => StateVersion);
        _failures = new FailureAnswers(persistenceId);
        _state = new EntityState<TState>(initial, Apply);
        _recovery = new EntityRecovery<TState>(this, Context, _state, snapshots, OnRecover);
        _replies = new EntityReplies(Self, _values, _failures, () => ConfirmsAnswers);
        _writer = new(this, Context, _state, snapshots, _replies, () => SnapshotInterval);
        _dispatcher = new EntityDispatcher<TState>(this, Context, _state, snapshots, _writer, _replies);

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
    /// The sender of the present message. If that is <c>AskEntityAsync</c>, what you tell it must be able to
    /// travel, as an <see cref="Answer"/> must. It arrives after your earlier answers, but waits for no write
    /// or confirmation of its own. Compare this reference with <c>Equals</c>.
    /// </summary>
    protected new IActorRef Sender => _replies.SenderOf(Current, base.Sender, GetType());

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

    /// <summary>
    /// Whether the journal first confirms that the entity is up to date, if it answers or refuses without a
    /// write. False saves that read, and answers without a majority, but perhaps from a stale state. The id
    /// of a command is looked up in any case. Default true.
    /// </summary>
    protected virtual bool ConfirmsAnswers => true;

    private Handling Current => _dispatcher.Current;

    /// <summary>Saves the state at once, or, during a write, when that is stored.</summary>
    public new void SaveSnapshot(object snapshot) => _writer.SaveSnapshot(Current, snapshot);

    /// <summary>Runs a handler when the present write is stored, or at once if there is none.</summary>
    public new void DeferAsync<TEvent>(TEvent evt, Action<TEvent> handler) =>
        Current.Defer(() => Awaited(handler)(evt));

    /// <inheritdoc cref="DeferAsync{TEvent}(TEvent, Action{TEvent})"/>
    public new void DeferAsync<TEvent>(TEvent evt, Func<TEvent, Task> handler) =>
        DeferAsync(evt, InTask(handler));

    /// <summary>
    /// Returns the state after an event, and changes nothing but that state. It runs before a new event is
    /// written, so an event that makes it throw is never stored. The write can still fail, so do not call
    /// <c>Become</c> here.
    /// </summary>
    protected abstract TState Apply(TState state, object stored);

    /// <summary>
    /// Makes the answer to a command whose <see cref="EntityCommandId"/> is stored already. Override it if
    /// your commands answer with something else than the state. Default: the present state.
    /// </summary>
    protected virtual object AnswerForRepetition(object command) => State;

    /// <summary>Stores an event with changes of reminders, and then answers with the new state.</summary>
    /// <exception cref="InvalidOperationException">An earlier write is still open.</exception>
    protected void Store(object newEvent, params IEnumerable<ReminderChange> reminders) =>
        Write([newEvent], reminders, () =>
        {
            if (Current.Caller is { ExpectsReply: true }) _dispatcher.Answer(State, writeMayFollow: false);
        });

    /// <summary>Stores an event with changes of reminders, and then gives an answer of your choice.</summary>
    /// <param name="newEvent">The event.</param>
    /// <param name="answer">Makes the answer from the new state.</param>
    /// <param name="reminders">The changes, such as those of <see cref="Send"/>.</param>
    /// <exception cref="InvalidOperationException">An earlier write is still open.</exception>
    protected void Store(
        object newEvent, Func<TState, object> answer, params IEnumerable<ReminderChange> reminders) =>
        Write([newEvent], reminders, () => _dispatcher.Answer(answer(State), writeMayFollow: false));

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

    /// <summary>
    /// Answers the sender of the present message, if it has one. If the handler stores events before this
    /// call, or after it without an <c>await</c> in between, the answer waits for that write, and becomes its
    /// failure if it fails. Otherwise the journal confirms the answer: see <see cref="ConfirmsAnswers"/>.
    /// </summary>
    /// <remarks>An answer to an actor that needs no confirmation does not wait for a later Store.</remarks>
    protected void Answer(object answer)
    {
        if (_dispatcher.IsInHandler(Log)) _dispatcher.Answer(answer, writeMayFollow: true);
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
        if (!_dispatcher.IsInHandler(Log)) return;
        if (Current.HasWritten)
            throw new InvalidOperationException("A command cannot be refused after Store. Decide first.");

        Current.IsRefused = true;
        if (Current.Caller is not null) _replies.Refuse(Current, reason);
        else
            Log.Warning(
                LogId.RefusalUnheard,
                "The entity has refused a message that has no sender to tell: {0}", reason);
    }

    /// <summary>
    /// Makes a message for <c>Store</c>, which sends it if the event is stored. Another
    /// <see cref="PersistentEntity{TState}"/> handles this entity's messages once each, and in their order.
    /// </summary>
    /// <param name="recipient">Who gets it, as a reminder without a delay.</param>
    /// <param name="message">Serialized as events are, to at most 64 KiB.</param>
    protected ReminderChange Send(Recipient recipient, object message)
    {
        var key = Inbox.KeyOfMessage(PersistenceId, LastSequenceNr, _sentCount++);
        var change = ReminderChange.Schedule(recipient, key, message, TimeSpan.Zero);
        if (_dispatcher.IsOnActorThread) (Current.Messages ??= []).Add(change);
        return change;
    }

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
        if (message is not null) _dispatcher.OnThrown(cause);
        else _dispatcher.OnInterrupted();
        _replies.OnInterrupted(Current);
        base.AroundPreRestart(cause, message);
    }

    /// <inheritdoc/>
    public override void AroundPostStop()
    {
        if (Current.Write is not null) _replies.Fail(Current, _failures.OfStopDuringWrite());
        _dispatcher.OnInterrupted();
        _replies.OnInterrupted(Current);
        _stopped.Add(Self, _failures.OfStop);
        base.AroundPostStop();
        ReminderPace.OnStopped(Self);
    }

    /// <inheritdoc/>
    protected override bool AroundReceive(Receive receive, object message)
    {
        var (wasRecovering, sequenceNr) = (IsRecovering, LastSequenceNr);
        _dispatcher.OnArrived(message);
        try
        {
            if ((wasRecovering ? _recovery.Intercept(message) : message) is { } passed)
                base.AroundReceive(Dispatch, passed);
            if (message is WriteMessageSuccess && LastSequenceNr != sequenceNr)
                _writer.RequireApplied(Current);
        }
        catch (StateDiscardedException e)
        {
            // This is no fault, so the supervisor neither logs nor counts it, and cannot resume the entity.
            ActorAccess.Restart(Self, e);
        }
        catch (Exception e) when (wasRecovering)
        {
            FailRecovery(e);
        }
        catch (Exception e)
        {
            _dispatcher.OnThrown(e);
            throw;
        }
        finally
        {
            _dispatcher.OnReceived();
        }

        return true;

        bool Dispatch(object delivered)
        {
            _dispatcher.Dispatch(receive, delivered);
            return true;
        }
    }

    /// <inheritdoc/>
    protected override void Unhandled(object message)
    {
        // The base class has handled these.
        if (IsRecovering || message is SaveSnapshotSuccess or DeleteSnapshotsSuccess) return;

        _replies.Reject(Current, message is Status.Failure { Cause: { } cause }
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
        if (cause is CommandAlreadyStoredException) return;

        _replies.Fail(Current, _failures.OfRejectedWrite(cause, Current.Request.HasStored));
        base.OnPersistRejected(cause, @event, sequenceNr);
    }

    /// <inheritdoc/>
    protected override void OnPersistFailure(Exception cause, object @event, long sequenceNr)
    {
        _replies.Fail(Current, _failures.OfFailedWrite(cause, Current.Request.HasStored));
        base.OnPersistFailure(cause, @event, sequenceNr);
    }

    private protected sealed override void StartTask(Func<Task> work) =>
        _dispatcher.StartApplicationTask(work);

    private protected sealed override void StartAsyncCommand(Func<Task> handler) =>
        _dispatcher.StartAsyncCommand(handler);

    internal void OnRepetition(object command) => Answer(AnswerForRepetition(command));

    internal void OnUnhandled(object command) => Unhandled(command);

    // After an exception at RecoveryCompleted, Akka would restart the entity without end.
    internal void FailRecovery(Exception cause)
    {
        OnRecoveryFailure(cause);
        Context.Stop(Self);
    }

    private void PrepareStart()
    {
        Stash = new WatchedStash(Stash, () => Current.OnStash());
        _recovery.Begin();
        if (EventRecoveredWithoutSnapshots is { } stored && SnapshotInterval < int.MaxValue
            && Recovery.FromSnapshot.MaxSequenceNr > 0)
            _values.Warnings.OfBypassedRecover(GetType(), stored);
    }

    private void Write(object[] events, IEnumerable<ReminderChange> reminders, Action onStored)
    {
        if (events is [])
            throw new ArgumentException("There is no event to store. Call Answer instead.", nameof(events));

        if (!_dispatcher.IsInHandler(Log)) return;

        foreach (var one in events) _values.Warnings.DoubtfulEvents.Check(GetType(), one);
        _writer.Begin(Current, events, reminders, onStored);
        _dispatcher.CheckWriteBesideErase();
    }
}
