using Akka.Actor;
using Akka.Dispatch;
using Akka.Event;
using Akka.Persistence;
using RaftAkka.AkkaInternals;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Persistence.AkkaInternals;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Entities;
using RaftAkka.Settings;
using RaftAkka.Telemetry;

namespace RaftAkka.Cluster.Entities;

/// <summary>The entity restarts to drop its state. This never reaches its supervisor.</summary>
internal sealed class StateDiscardedException()
    : Exception("The entity recovers, because its state may differ from its stored events.");

/// <summary>
/// Gives each message of an entity a <see cref="Handling"/>, passes it to its handler, and runs that
/// handler's tasks. If the handling fails or is cut short, this tells the caller.
/// </summary>
internal sealed class EntityDispatcher<TState>(
    PersistentEntity<TState> entity, IActorContext context, EntityState<TState> state,
    SnapshotCache<TState> snapshots, EntityWriter<TState> writer, EntityReplies replies)
    where TState : notnull
{
    private readonly HandlerTasks _tasks = new();
    private readonly SlowHandlers _slowHandlers = SlowHandlers.Of(context.System);
    private readonly FailureAnswers _failures = new(entity.PersistenceId);

    // The handlers of RecoveryCompleted still belong to the start.
    private bool _isStarting = true;
    private long _replayedEvents;

    // False in the code after an await, which Akka runs between messages.
    private bool _isReceiving;

    // The last request with an id whose handler has neither stored nor answered, until it continues.
    private RequestProgress? _unanswered;

    /// <summary>Akka stashes other messages during a write, so this lasts until that has ended.</summary>
    public Handling Current { get; private set; } = new(caller: null, new(entity.PersistenceId, null));

    public bool IsOnActorThread => context.Self.Equals(CurrentActor.Self);

    private ReminderReceiver<TState> Reminders =>
        field ??= new(context, entity.ReminderHandlers, _tasks, writer, replies);

    /// <summary>Sees each message before Akka does. An override of a hook need not call its base.</summary>
    public void OnArrived(object message)
    {
        _isReceiving = true;
        _isStarting = entity.IsRecovering;
        switch (message)
        {
            case ReplayedMessage:
                _replayedEvents++;
                break;
            case RecoverySuccess when _isStarting:
                OnRecovered();
                break;
            case WriteMessageRejected rejected when IsOfOpenWrite(rejected.Persistent):
                OnWriteRejected(rejected.Cause);
                break;
            case WriteMessageFailure { Cause: var cause } failed when IsOfOpenWrite(failed.Persistent):
                replies.OnWriteFailed(Current, _failures.OfFailedWrite(cause, Current.Request.HasStored));
                break;
        }
    }

    /// <summary>Call it when Akka has returned from a message. Its handler may still await a task.</summary>
    public void OnReceived()
    {
        _isReceiving = false;
        if (!_tasks.AreRunning && !entity.IsRecovering) writer.WarnOfUnusedMessage(Current);
        replies.Release(Current);
    }

    /// <param name="answer">The application's answer.</param>
    /// <param name="writeMayFollow">False for an answer that <c>Store</c> gives after its write.</param>
    public void Answer(object answer, bool writeMayFollow)
    {
        if (Current.Caller is null) return;

        // Without a copy, the next command could change the answer while it waits for the journal.
        var copy = EntityState<TState>.TryDetach(answer);
        if (writeMayFollow) replies.Hold(Current, copy ?? answer);
        else replies.Answer(Current, copy ?? answer);

        if (!_isReceiving) _ = ReleaseAfterRunningCodeAsync();
        if (copy is null) DelayNextMessage(replies.Order.Sent);
    }

    /// <summary>Takes a message that Akka has for the entity's present behaviour.</summary>
    /// <exception cref="StateDiscardedException">The message is stashed for the next incarnation.</exception>
    public void Dispatch(Receive behaviour, object message)
    {
        if (StashProbe.Owns(behaviour))
        {
            behaviour(message);
        }
        else if (message is Continuation next)
        {
            if (next.Handling == Current) StartTask(() => Current.RunPostponedAsync(_tasks));
        }
        else
        {
            replies.OnEnded(Current);
            if (Current is { Request.UnstoredId: not null, Caller.IsWaiting: true, IsStashed: false })
                _unanswered = Current.Request;
            Current = Begin(message);
            if (_unanswered == Current.Request) _unanswered = null;
            RequireCurrentState();
            Handle(behaviour, message);
            Current.OnCodeEnded();
        }
    }

    /// <summary>Such a handler usually calls a service, which a stored command must not do again.</summary>
    public void StartAsyncCommand(Func<Task> handler) => StartTask(async () =>
    {
        if (!Current.MayBeDuplicate || await replies.MayRunAsync(Current).ConfigureAwait(true))
            StartApplicationTask(handler);
    });

    public void StartApplicationTask(Func<Task> work) =>
        StartTask(() => _slowHandlers.WatchAsync(Current, work));

    /// <summary>
    /// Whether the calling code may store and answer. If not, only a running handler gets an exception.
    /// Elsewhere that would be lost, or would end the process.
    /// </summary>
    public bool IsInHandler(ILoggingAdapter log)
    {
        if (IsOnActorThread && !_tasks.HaveLeftCaller) return true;

        const string Mistake =
            "Store, Answer or RefuseCommand was called outside the entity's handler, and has had no effect. "
            + "Await your tasks in an async handler, without ConfigureAwait(false), or use PipeTo.";
        log.Error(LogId.CalledOutsideHandler, Mistake);
        return _tasks.IncludeCaller ? throw new InvalidOperationException(Mistake) : false;
    }

    /// <summary>
    /// An erase and a write of one handler race each other. Often the write wins, so this only warns. But a
    /// command with an id fails, because its repetition would store the event behind the erase.
    /// </summary>
    public void CheckWriteBesideErase()
    {
        if (Current is not { HasErasedEntity: true, Write: not null }) return;

        var failure = _failures.OfWriteBesideErase();
        context.GetLogger().Warning(LogId.WriteBesideErase, "{0}", failure.Message);
        if (Current.Request.UnstoredId is not null) replies.Fail(Current, failure);
    }

    public void OnThrown(Exception cause)
    {
        Current.Messages = null;
        replies.Fail(Current, _failures.OfHandler(cause, Current.HasWritten));
    }

    /// <summary>Call it when the entity stops, or restarts for a cause outside its handler.</summary>
    public void OnInterrupted()
    {
        Current.MayBeReportedAsSlow = false;
        if ((_tasks.AreRunning || Current.Postponed is not []) && Current.Caller is { IsWaiting: true })
            replies.Fail(Current, _failures.OfInterruption());
    }

    private bool IsOfOpenWrite(IPersistentRepresentation one) =>
        Current.Write?.Events.Has(one.Payload) == true;

    private void OnWriteRejected(Exception cause)
    {
        writer.OnRejected(Current);
        if (cause is CommandAlreadyStoredException)
        {
            // The handler may have entered a behaviour that only the callback of its write would end.
            state.Invalidate();
            IdLookups.Begin(context.Self);
            replies.End(Current, new CommandIsStored());
        }

        replies.OnWriteFailed(Current, _failures.OfRejectedWrite(cause, Current.Request.HasStored));
    }

    // Akka does not say when code comes to its next await. A task that is queued now runs right after that.
    private Task ReleaseAfterRunningCodeAsync() =>
        ActorThread.RunBeforeNextMessage(LocalCell.OfContext(context), () => replies.Release(Current));

    // A write ends only after its handler, so no task of the handler may wait for an answer behind a write.
    private void DelayNextMessage(Task sent)
    {
        if (sent.IsCompleted) return;

        StartTask(async () =>
        {
            await ReleaseAfterRunningCodeAsync().ConfigureAwait(true);
            if (replies.Order.AwaitsWrite) Current.Write?.Deferred.Add(() => DelayNextMessage(sent));
            else await Task.WhenAny(sent).ConfigureAwait(true);
        });
    }

    private void OnRecovered()
    {
        replies.OnRecovered();
        replies.Confirmation?.ShowsEarlierState =
            entity.Recovery.ToSequenceNr < long.MaxValue || _replayedEvents >= entity.Recovery.ReplayMax;
        ActorHistory.OfActor(context.Self)?.OnOwnErase = () =>
        {
            Current.HasErasedEntity = true;
            CheckWriteBesideErase();
        };
    }

    private Handling Begin(object message)
    {
        // Two entities whose handlers for all messages answer with failures would do that without end.
        var sender = message is Reminder ? null : CommandSender.Of(message, context.Sender, context.Self);
        var caller = sender is { ExpectsReply: false } && !entity.HasNamed(message) ? null : sender;
        if (caller is not null && RequestProgress.Find(caller.Actor, entity.PersistenceId) is { } continued)
            return new Handling(caller, continued);

        var request = new RequestProgress(entity.PersistenceId, (message as CommandWithId)?.Id);
        if (caller is not null && request.UnstoredId is not null) request.KeepFor(caller.Actor);
        return new Handling(caller, request);
    }

    // After an exception, Akka returns all commands that it has stashed, so they keep their order.
    private void RequireCurrentState()
    {
        if (replies.Confirmation is { IsErased: true }) state.Erase();
        if (!state.NeedsRecovery && replies.Confirmation is not { IsBehind: true }) return;

        entity.Stash.Stash();
        throw new StateDiscardedException();
    }

    private void Handle(Receive behaviour, object message)
    {
        switch (message)
        {
            case Reminder reminder:
                if (Reminders.TryTakeTurn(reminder, entity.Stash))
                    StartTask(() => Reminders.HandleAsync(reminder, Current));
                break;
            case SaveSnapshotSuccess saved:
                PassIfNamed(behaviour, snapshots.OnSaved(saved));
                break;
            case SaveSnapshotFailure failed:
                snapshots.OnSaveFailed(failed);
                PassCommand(behaviour, failed);
                break;
            case DeleteSnapshotsSuccess:
                PassIfNamed(behaviour, message);
                break;
            case CommandWithId when replies.Confirmation is null:
                replies.Fail(Current, _failures.OfOtherJournal(entity.Journal.Path.Name));
                break;
            case CommandWithId identified:
                PassCommandWithId(behaviour, identified);
                break;
            case RepeatedCommand repeated:
                entity.OnRepetition(repeated.Command);
                break;
            default:
                PassCommand(behaviour, message);
                break;
        }
    }

    private void PassIfNamed(Receive behaviour, object outcome)
    {
        if (entity.HasNamed(outcome)) behaviour(outcome);
    }

    private void PassCommandWithId(Receive behaviour, CommandWithId identified)
    {
        var lookups = IdLookups.Find(context.Self);
        if (lookups is null || lookups.TakeResult(identified))
        {
            Current.MayBeDuplicate = lookups is null;
            PassCommand(behaviour, identified.Command);
            return;
        }

        // The command arrives again, because a handler that blocks on a task would deadlock within this one.
        var sender = context.Sender;
        StartTask(async () =>
        {
            if (!await replies.MayRunAsync(Current).ConfigureAwait(true)) return;

            lookups.OnFoundNew(identified);
            entity.Stash.DeliverNext(identified, sender);
        });
    }

    private void PassCommand(Receive behaviour, object command)
    {
        Current.MessageType = command.GetType();
        using var watch = _slowHandlers.Watch(Current);
        if (ReplyAddress.HasArrivedChanged(command, context.Sender)
            && EntityValues.Of(context.System).ReadsBack)
            replies.End(Current, new CommandArrivedChanged());
        else if (!behaviour(command))
            entity.OnUnhandled(command);

        if (_unanswered is not null && Current is { Caller: null, Write: not null })
            EntityValues.Of(context.System).Warnings
                .OfWriteWithoutId(command.GetType(), MessageText.Line(entity.PersistenceId));
    }

    private void StartTask(Func<Task> work)
    {
        if (_tasks.AreRunning) _tasks.Join(work);
        else if (Current.IsInWriteCallback) Current.Postponed.Add(work);
        else if (entity.IsRecovering) ActorTaskScheduler.RunTask(() => RunHandlerAsync(work));
        else entity.StartAkkaTask(() => RunHandlerAsync(work));
    }

    private async Task RunHandlerAsync(Func<Task> work)
    {
        try
        {
            await _tasks.RunAsync(work).ConfigureAwait(true);
            Current.OnCodeEnded();
            if (!_isReceiving) writer.WarnOfUnusedMessage(Current);
        }
        catch (Exception e) when (_isStarting)
        {
            entity.FailRecovery(e);
        }
        catch (Exception e)
        {
            OnThrown(e);
            throw;
        }
    }
}
