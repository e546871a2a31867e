using Akka.Actor;
using Akka.Persistence;

namespace RaftAkka.JournalTesting;

/// <summary>
/// Persists every message, and answers with its sequence number or the reason why it has none.
/// </summary>
internal sealed class Diary(string id, Recovery recovery) : UntypedPersistentActor
{
    private readonly List<object> _entries = [];
    private IActorRef _asker = ActorRefs.Nobody;

    public Diary(string id)
        : this(id, Recovery.Default)
    {
    }

    public override string PersistenceId => id;

    public override Recovery Recovery => recovery;

    protected override void OnRecover(object message)
    {
        if (message is not RecoveryCompleted)
            _entries.Add(message is SnapshotOffer offer ? offer.Snapshot : message);
    }

    protected override void OnCommand(object message)
    {
        if (message is ISnapshotResponse or DeleteMessagesSuccess or DeleteMessagesFailure)
        {
            _asker.Tell(message);
            return;
        }

        _asker = Sender;
        switch (message)
        {
            case Show: Sender.Tell(_entries.ToArray()); break;
            case Save save: SaveSnapshot(save.State); break;
            case Forget forget: DeleteMessages(forget.To); break;
            case SnapshotSelectionCriteria criteria: DeleteSnapshots(criteria); break;
            case All all: PersistAll(all.Events, OnPersisted); break;
            default: Persist(message, OnPersisted); break;
        }
    }

    protected override void OnPersistRejected(Exception cause, object @event, long sequenceNr) =>
        _asker.Tell(cause);

    protected override void OnPersistFailure(Exception cause, object @event, long sequenceNr) =>
        _asker.Tell(cause);

    protected override void OnRecoveryFailure(Exception reason, object? message = null) =>
        Context.System.EventStream.Publish(reason);

    private void OnPersisted(object entry)
    {
        _entries.Add(entry);
        _asker.Tell(LastSequenceNr);
    }

    internal sealed record Show;

    internal sealed record Save(object State);

    internal sealed record All(object[] Events);

    internal sealed record Forget(long To);
}
