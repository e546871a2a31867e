using Akka.Actor;
using Akka.Persistence;
using RaftAkka.Cluster.Capturing;
using RaftAkka.Cluster.Reminders;

namespace RaftAkka.Cluster.Entities;

/// <summary>Takes an entity's new events from their trial in <c>Apply</c> to their callbacks.</summary>
internal sealed class EntityWriter<TState>(
    Eventsourced entity, IActorContext context, EntityState<TState> state, SnapshotCache<TState> snapshots,
    EntityReplies replies, Func<int> snapshotInterval)
    where TState : notnull
{
    private long _appliedSequenceNr;
    private bool _isSnapshotWanted;

    /// <summary>Whether the entity has restarted to drop events that were not stored.</summary>
    public bool FollowsDiscard { get; set; }

    private EntityWarnings Warnings => EntityValues.Of(context.System).Warnings;

    /// <summary>Applies the events, and writes them unless the handling holds its write.</summary>
    public void Begin(Handling handling, object[] events, IEnumerable<ReminderChange> changes, Action then)
    {
        if (handling.Write is not null || state.EventNumber is not null)
            throw new InvalidOperationException(
                "The handler has already begun a write. Give all its events to one call of StoreAll.");
        if (handling.IsRefused)
            throw new InvalidOperationException(
                "The handler has refused its command, so it stores nothing. Return after RefuseCommand.");

        if (handling.HasReleasedAnswer) Warnings.OfAnswerBeforeWrite(entity.GetType(), handling.MessageType);

        replies.OnWriteBegun();
        try
        {
            if (MayRepeatAtEachStart(handling)) state.KeepCopy();
            var atCall = Capture(handling, events, changes);
            var countAtCall = CountWithoutRunning(changes);
            var next = state.Try(events, entity.LastSequenceNr + 1, atCall);
            if (EntityState<TState>.HasWritableParts && ObjectParts.IsQuery(changes)
                && (countAtCall is null || CountWithoutRunning(changes) < countAtCall))
                Warnings.OfLateQuery(entity.GetType(), handling.MessageType);

            var write = new PreparedWrite(entity, events, changes.Select(atCall.RestoreMessage))
            {
                CommandId = handling.Request.UnstoredId,
            };
            handling.Write = new EntityWrite(write, atCall, () => state.Commit(next), then);
            if (!handling.HoldsWrite) Persist(handling);
        }
        catch (Exception e)
        {
            state.AbandonTrial();
            OnDiscarded(handling);
            var failure = new FailureAnswers(entity.PersistenceId).OfHandler(e, handling.HasWritten);
            replies.OnWriteFailed(handling, failure);
            throw;
        }
    }

    public void Persist(Handling handling)
    {
        var write = handling.Write!;
        var left = write.Events.EventCount;
        write.Events.Persist(_ =>
        {
            _appliedSequenceNr = entity.LastSequenceNr;
            if (--left == 0) OnStored(handling, write);
        });
    }

    /// <summary>Call it if events were applied, but will not be stored.</summary>
    public void Discard(Handling handling)
    {
        state.Discard();
        OnDiscarded(handling);
    }

    /// <summary>Call it before Akka gets the rejection. As in Akka, deferred handlers still run.</summary>
    public void OnRejected(Handling handling)
    {
        handling.Write!.Deferred.ForEach(handling.Postpone);
        Discard(handling);
        if (handling.Postponed is not []) ContinueBeforeOtherMessages(handling);
    }

    /// <summary>Call it when no code of a handling runs. It waits for the last write's callback.</summary>
    public void WarnOfUnusedMessage(Handling handling)
    {
        if (handling is { Write: null, Postponed: [], IsRefused: false, IsStashed: false }
            && handling.Messages?.Find(one => !one.IsUsed) is { Message: { } unused })
            Warnings.OfUnusedMessage(entity.GetType(), unused.GetType());
    }

    /// <summary>Saves a snapshot as soon as the state has only stored events.</summary>
    public void SaveSnapshot(Handling handling, object snapshot)
    {
        if (handling.Write is not null || state.EventNumber is not null) _isSnapshotWanted = true;
        else if (!state.NeedsRecovery) snapshots.Save(snapshot);
    }

    /// <summary>
    /// Call it after each stored event. The state lacks one that did not come from here, and so would the
    /// next snapshot. The recovery replays it.
    /// </summary>
    public void RequireApplied(Handling handling)
    {
        if (_appliedSequenceNr == entity.LastSequenceNr) return;

        handling.HasStored = true;
        handling.Request.OnStored();
        state.Invalidate();
        throw new InvalidOperationException(
            "The entity has stored an event with Persist, which does not change its State. Call Store.");
    }

    private static int? CountWithoutRunning(IEnumerable<ReminderChange> changes) =>
        changes.TryGetNonEnumeratedCount(out var count) ? count : null;

    // A lazy sequence of changes is code that may rely on Apply, and may have effects. So it runs once, after
    // Apply, and only those of its messages exist now that the handler has made with Send.
    private ValuesAtCall Capture(Handling handling, object[] events, IEnumerable<ReminderChange> changes)
    {
        var atCall = new ValuesAtCall(Warnings, runsQueries: EntityState<TState>.HasWritableParts);
        foreach (var one in events) atCall.Add(one);
        var isLazy = ObjectParts.IsQuery(changes) || changes is not IReadOnlyCollection<ReminderChange>;
        foreach (var change in isLazy ? handling.Messages ?? [] : changes) atCall.Add(change?.Message);
        return atCall;
    }

    // If the entity's start makes a write that is rejected, a restart for each rejection would never end.
    private bool MayRepeatAtEachStart(Handling handling) => FollowsDiscard && handling.Caller is null;

    private void OnDiscarded(Handling handling)
    {
        handling.Write = null;
        handling.Messages = null;
        if (state.NeedsRecovery && MayRepeatAtEachStart(handling)) context.Stop(context.Self);
    }

    private void OnStored(Handling handling, EntityWrite write)
    {
        write.Commit();
        handling.Request.OnStored();
        handling.Write = null;
        handling.HasStored = true;
        replies.OnWriteStored(handling);
        if (_isSnapshotWanted || entity.LastSequenceNr - snapshots.SequenceNr >= snapshotInterval())
        {
            _isSnapshotWanted = false;
            SaveSnapshot(handling, state.Value);
        }

        using (SlowHandlers.Of(context.System).Watch(handling))
            handling.RunWriteCallbacks([write.OnStored, .. write.Deferred]);
        if (handling.Caller is { IsWaiting: true } caller) handling.Request.KeepFor(caller.Actor);
        if (handling.Postponed is not []) ContinueBeforeOtherMessages(handling);
    }

    // If the callback of a write begins a task, Akka returns two stashed commands in place of one, and in the
    // wrong order. So the task gets a message of its own.
    private void ContinueBeforeOtherMessages(Handling handling) =>
        entity.Stash.DeliverNext(new Continuation(handling), context.Sender);
}
