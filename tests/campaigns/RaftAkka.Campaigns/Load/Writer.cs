using System.Diagnostics;
using Akka.Actor;
using Akka.Persistence;
using Akka.Persistence.Journal;

namespace RaftAkka.Campaigns.Load;

/// <summary>Asks a <see cref="Writer"/> for at least one write. The answer is its number of events.</summary>
/// <param name="Tag">The events' tag; null for none.</param>
internal sealed record Write(string? Tag)
{
    public const int DefaultBytes = 256;

    /// <summary>The writer continues until this is cancelled; null for only one write.</summary>
    public CancellationToken? Until { get; init; }

    public int EventBytes { get; init; } = DefaultBytes;

    /// <summary>The event in place of random bytes; null for those.</summary>
    public object? Event { get; init; }

    public int EventsPerWrite { get; init; } = 1;
}

/// <summary>Asks a <see cref="Writer"/> for a snapshot. The answer is its number of events.</summary>
internal sealed record Save;

/// <summary>
/// A persistent actor with one write in flight. An event is the time of its creation, and then random bytes.
/// Any other message gets the number of events that it has recovered or stored.
/// </summary>
internal sealed class Writer : UntypedPersistentActor
{
    private long _events;
    private IActorRef? _saver;

    /// <param name="id">The persistence id.</param>
    /// <param name="snapshotStore">The plugin's section; empty for no snapshots.</param>
    public Writer(string id, string snapshotStore) => (PersistenceId, SnapshotPluginId) = (id, snapshotStore);

    public override string PersistenceId { get; }

    public static TimeSpan AgeOf(object stored) =>
        Stopwatch.GetElapsedTime(BitConverter.ToInt64((byte[])stored));

    protected override void OnRecover(object message)
    {
        if (message is byte[]) _events++;
        if (message is SnapshotOffer offer) _events = offer.Metadata.SequenceNr;
    }

    protected override void OnCommand(object message)
    {
        switch (message)
        {
            case Write write:
                Store(write);
                break;
            case Save:
                _saver = Sender;
                SaveSnapshot(NewEvent(new Write(null)));
                break;
            case SaveSnapshotSuccess:
                _saver.Tell(_events);
                break;
            case SaveSnapshotFailure failure:
                _saver.Tell(new Status.Failure(failure.Cause));
                break;
            default:
                Sender.Tell(_events);
                break;
        }
    }

    private void Store(Write write)
    {
        var end = _events + write.EventsPerWrite;
        if (write.EventsPerWrite == 1) Persist(NewEvent(write), OnStored);
        else PersistAll(Enumerable.Range(0, write.EventsPerWrite).Select(_ => NewEvent(write)), OnStored);

        void OnStored(object stored)
        {
            if (++_events < end) return;
            if (write.Until is { IsCancellationRequested: false }) Self.Forward(write);
            else Sender.Tell(_events);
        }
    }

    protected override void OnPersistFailure(Exception cause, object @event, long sequenceNr) =>
        Sender.Tell(new Status.Failure(cause));

    protected override void OnPersistRejected(Exception cause, object @event, long sequenceNr) =>
        Sender.Tell(new Status.Failure(cause));

    private static object NewEvent(Write write)
    {
        if (write.Event is not null) return write.Event;

        var bytes = new byte[write.EventBytes];
        Random.Shared.NextBytes(bytes);
        BitConverter.TryWriteBytes(bytes, Stopwatch.GetTimestamp());
        return write.Tag is null ? bytes : new Tagged(bytes, [write.Tag]);
    }
}
