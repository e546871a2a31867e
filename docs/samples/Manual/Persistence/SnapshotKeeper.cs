using Akka.Actor;
using Akka.Persistence;

namespace Upgrading;

public sealed record KeepState;
public sealed record StateKept<TState>(TState State);

/// <summary>Recovers an entity's state from its snapshot, and stores that state as an event.</summary>
public sealed class SnapshotKeeper<TState> : ReceivePersistentActor
{
    public SnapshotKeeper(string persistenceId, TState state, Func<TState, object, TState> apply)
    {
        PersistenceId = persistenceId;
        Recover<SnapshotOffer>(offer => state = (TState)offer.Snapshot);
        Recover<RecoveryCompleted>(_ => { });
        RecoverAny(stored => state = apply(state, stored));
        Command<KeepState>(_ => Persist(new StateKept<TState>(state), kept =>
        {
            Sender.Tell(kept);
            Context.Stop(Self);
        }));
    }

    public override string PersistenceId { get; }

    protected override void OnPersistRejected(Exception cause, object @event, long sequenceNr)
    {
        Sender.Tell(new Status.Failure(cause));
        Context.Stop(Self);
    }
}
