using Akka.Actor;
using Akka.Persistence;
using RaftAkka.Cluster.Reminders;

namespace RaftAkka.Compatibility;

/// <summary>A persistent actor that does what it is told, and answers with the outcome.</summary>
internal sealed class Account(string id) : UntypedPersistentActor
{
    private readonly List<string> _recovered = [];
    private IActorRef _asker = ActorRefs.Nobody;

    public override string PersistenceId => id;

    public static string Text(object content) =>
        content is byte[] bytes ? ClientView.Text(bytes) : $"{content}";

    protected override void OnRecover(object message) => _recovered.Add(message switch
    {
        SnapshotOffer offer => $"snapshot {offer.Metadata.SequenceNr} = {Text(offer.Snapshot)}",
        RecoveryCompleted => $"highest {LastSequenceNr}",
        _ => $"event {LastSequenceNr} = {Text(message)}",
    });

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
            case Write write:
                if (write.Reminders is []) PersistAll(write.Events, _ => { });
                else this.PersistAll(write.Events, write.Reminders, _ => { });
                DeferAsync(write, _ => _asker.Tell(LastSequenceNr));
                break;
            case Save save: SaveSnapshot(save.State); break;
            case Drop drop: DeleteMessages(drop.To); break;
            case DropSnapshots drop: DeleteSnapshots(new SnapshotSelectionCriteria(drop.To)); break;
            case Show: Sender.Tell(_recovered); break;
        }
    }

    protected override void OnPersistRejected(Exception cause, object @event, long sequenceNr) =>
        _asker.Tell(new Rejected(sequenceNr));

    public sealed record Write(object[] Events, params ReminderChange[] Reminders);

    public sealed record Rejected(long SequenceNr);

    public sealed record Save(object State);

    public sealed record Drop(long To);

    public sealed record DropSnapshots(long To);

    public sealed record Show;
}
