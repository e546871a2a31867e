using Akka.Actor;
using Akka.Event;
using Akka.Persistence;
using RaftAkka.Client;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Settings;
using RaftAkka.Telemetry;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Cluster.Entities;

/// <summary>
/// Chooses what an entity recovers from: a current snapshot, or else all its events, or else any readable
/// snapshot. It sees the replies of the journal and the snapshot store before Akka does, so all that is one
/// recovery for Akka.
/// </summary>
/// <param name="entity">The entity.</param>
/// <param name="context">Its context.</param>
/// <param name="state">Its state.</param>
/// <param name="snapshots">Its snapshots.</param>
/// <param name="offer">Gives a snapshot to the handlers of its recovery.</param>
internal sealed class EntityRecovery<TState>(
    Eventsourced entity, IActorContext context, EntityState<TState> state, SnapshotCache<TState> snapshots,
    Action<SnapshotOffer> offer)
    where TState : notnull
{
    private const string EventsAreDeleted = "The journal no longer has all events before the snapshot.";

    private Phase _phase;
    private long _eventNumber;
    private bool _hasFirstEvent;

    // Why the events cannot take the place of the snapshot.
    private string? _obstacle;

    // Release 0.5.0 trusted its snapshots, so one without a label may hold what no event says. It waits here
    // until the replay has passed its number.
    private (long SequenceNr, UnreadSnapshot Snapshot)? _unlabeled;
    private (long SequenceNr, string Reason)? _disagreement;

    private enum Phase
    {
        Loading,

        /// <summary>The start is chosen, and the events after it follow.</summary>
        Replaying,

        /// <summary>All events are replayed in place of a snapshot.</summary>
        Rebuilding,

        /// <summary>That has failed, and the rest of those events is dropped.</summary>
        Draining,

        /// <summary>The snapshot is loaded again, because an erase may have come in between.</summary>
        Reloading,
    }

    // A rejected write uses up its number, so a history can also be whole without an event 1.
    private bool LacksEvents => !_hasFirstEvent && snapshots.Link.Recovery?.DeletedTo != 0;

    public void Begin() => snapshots.Link.ExpectLoad(context.Self);

    /// <returns>What Akka gets in place of a message; null for nothing.</returns>
    public object? Intercept(object message)
    {
        switch (_phase, message)
        {
            case (_, ReplayedMessage replayed):
                OnEvent(replayed.Persistent.SequenceNr);
                return message;
            case (Phase.Loading, LoadSnapshotResult loaded):
                return ChooseStart(loaded);
            case (Phase.Replaying, RecoverySuccess end):
                return new RecoverySuccess(Math.Max(end.HighestSequenceNr, snapshots.SequenceNr));
            case (Phase.Rebuilding, RecoverySuccess end)
                when LacksEvents || end.HighestSequenceNr < snapshots.SequenceNr:
                GiveUp(EventsAreDeleted);
                Reload();
                return null;
            case (Phase.Rebuilding, RecoverySuccess):
                CompareUnlabeled();
                WarnOfDisagreement();
                return message;
            case (Phase.Rebuilding, ReplayMessagesFailure { Cause: var cause })
                when cause is not RaftClientException && !FailureAnswers.IsTemporary(cause):
                GiveUpUntilMended(FailureAnswers.Reason(cause));
                Reload();
                return null;
            case (Phase.Draining, RecoverySuccess or ReplayMessagesFailure):
                Reload();
                return null;
            case (Phase.Reloading, LoadSnapshotResult loaded):
                return TryStartFrom(loaded) is { } failure ? new ReplayMessagesFailure(failure) : null;
            case (Phase.Reloading, LoadSnapshotFailed failed):
                return new ReplayMessagesFailure(failed.Cause);
            default:
                return message;
        }
    }

    /// <summary>Takes what Akka recovers.</summary>
    /// <returns>Whether it counts, so that the application's own handlers should get it, too.</returns>
    public bool Take(object recovered)
    {
        switch (recovered)
        {
            case SnapshotOffer offered:
                state.Restore(AsState(offered.Snapshot));
                snapshots.SequenceNr = offered.Metadata.SequenceNr;
                return true;
            case RecoveryCompleted:
                state.RequireOwn();

                // After a bounded recovery, the last sequence number is not that of the state.
                if (_phase == Phase.Rebuilding && entity.Recovery.ToSequenceNr == long.MaxValue)
                    snapshots.Save(state.Value);
                return true;
            default:
                return _phase != Phase.Draining && TryReplay(recovered);
        }
    }

    private static TState AsState(object? snapshot) => snapshot is TState value
        ? value
        : throw new InvalidOperationException(
            $"The snapshot is a {snapshot?.GetType().Display()}, and the state is a "
            + $"{typeof(TState).Display()}.");

    private LoadSnapshotResult ChooseStart(LoadSnapshotResult loaded)
    {
        _phase = Phase.Replaying;
        if (loaded.Snapshot is not { Snapshot: UnreadSnapshot snapshot, Metadata: var metadata })
            return loaded;

        var reason = snapshot.Label == SnapshotLabel.None
            ? "does not record the shape of its state."
            : "has another shape or version of the state.";
        try
        {
            if (snapshot.Label == snapshots.Label)
                return new(new SelectedSnapshot(metadata, AsState(snapshot.Read())), loaded.ToSequenceNr);
        }
        catch (Exception e) when (!MemoryLack.HasCaused(e))
        {
            reason = $"is unreadable: {FailureAnswers.Reason(e)}";
        }

        context.GetLogger().Debug(
            "The entity \"{0}\" replays all its events, because snapshot {1} {2}",
            MessageText.Line(entity.PersistenceId), metadata.SequenceNr, reason);
        _phase = Phase.Rebuilding;
        snapshots.SequenceNr = metadata.SequenceNr;
        snapshots.Link.Recovery!.OnPassedOver();
        if (snapshot.Label == SnapshotLabel.None && !snapshots.IsVersionRaised)
        {
            _unlabeled = (metadata.SequenceNr, snapshot);
            snapshots.Keep();
        }

        if (entity.Recovery.ReplayMax < long.MaxValue) GiveUp("Its Recovery limits the number of events.");
        return new LoadSnapshotResult(null, loaded.ToSequenceNr);
    }

    private void OnEvent(long number)
    {
        _eventNumber = number;
        _hasFirstEvent |= number == 1;
        if (_phase == Phase.Rebuilding && LacksEvents) GiveUp(EventsAreDeleted);

        // The snapshot's own number may have no event, or several from an adapter.
        if (number > _unlabeled?.SequenceNr) CompareUnlabeled();
    }

    private void CompareUnlabeled()
    {
        if (_unlabeled is not var (number, snapshot)) return;

        _unlabeled = null;
        if (SnapshotComparison.FindDisagreement(snapshot, state.Value) is { } reason)
            _disagreement = (number, reason);
        else
            snapshots.Release();
    }

    private void WarnOfDisagreement()
    {
        if (_disagreement is not var (number, reason)) return;

        context.GetLogger().Warning(
            LogId.SnapshotKept,
            "The entity \"{0}\" has its state from its events, which do not confirm snapshot {1}. {2} The "
            + "entity keeps that snapshot, saves no other, and replays all events at each start. If the "
            + "events are right, or have the snapshot's state by now, raise StateVersion above 1. That "
            + "cannot be undone, so first read \"Keep the state of an old snapshot\" in the page Upgrading.",
            MessageText.Line(entity.PersistenceId), number, reason);
    }

    private bool TryReplay(object stored)
    {
        try
        {
            state.Apply(stored, _eventNumber);
            return true;
        }
        catch (Exception e) when (_phase == Phase.Rebuilding && !MemoryLack.HasCaused(e))
        {
            GiveUpUntilMended(
                $"Apply throws {e.GetType().Name} for event {_eventNumber}: {FailureAnswers.Reason(e)}");
            return false;
        }
    }

    private void GiveUp(string obstacle)
    {
        _obstacle = obstacle;
        _unlabeled = null;
        _phase = Phase.Draining;
    }

    private void GiveUpUntilMended(string obstacle)
    {
        GiveUp($"{obstacle} A release that can apply all its events rebuilds the state.");
        snapshots.AwaitsReplay = true;
    }

    private void Reload()
    {
        _phase = Phase.Reloading;
        Begin();
        entity.LoadSnapshot(entity.PersistenceId, entity.Recovery.FromSnapshot, entity.Recovery.ToSequenceNr);
    }

    /// <returns>The reason if the recovery fails.</returns>
    private InvalidOperationException? TryStartFrom(LoadSnapshotResult loaded)
    {
        if (loaded.Snapshot is not { Snapshot: UnreadSnapshot snapshot, Metadata: var metadata })
            return new("Its snapshot was erased or deleted during the recovery.", new IdErasedException());

        try
        {
            offer(new SnapshotOffer(metadata, snapshot.Read()));
        }
        catch (Exception e) when (!MemoryLack.HasCaused(e))
        {
            return new(
                $"Neither its events nor snapshot {metadata.SequenceNr} give the state. {_obstacle} The "
                + $"snapshot is unreadable: {FailureAnswers.Reason(e)} Deploy a release that reads it.", e);
        }

        context.GetLogger().Warning(
            LogId.SnapshotUnconfirmed,
            "The entity \"{0}\" starts from snapshot {1}, which is not known to have the present shape and "
            + "version of its state. If those have changed, its state may differ from a replay. {2}",
            MessageText.Line(entity.PersistenceId), metadata.SequenceNr, _obstacle);
        _phase = Phase.Replaying;
        entity.Journal.Tell(new ReplayMessages(
            metadata.SequenceNr + 1, loaded.ToSequenceNr, entity.Recovery.ReplayMax, entity.PersistenceId,
            context.Self));
        return null;
    }
}
