using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Akka.Persistence;
using RaftAkka.Persistence.Formats;

namespace RaftAkka.Persistence.Calls;

/// <summary>The payload of a write's first event, if that write also changes reminders.</summary>
/// <param name="event">The event.</param>
/// <param name="encode">Returns the edits of reminders. An exception rejects the write.</param>
/// <param name="explain">Makes the cause of the rejection, if the servers refuse the edits.</param>
internal sealed class EventWithReminders(
    object @event, Func<byte[]> encode, Func<JournalRefusal, Exception> explain)
{
    private volatile bool _isTaken;

    public object Event => @event;

    public Func<JournalRefusal, Exception> Explain => explain;

    /// <summary>Whether the plugin has put the reminders into the command of their events.</summary>
    public bool IsTaken => _isTaken;

    public byte[] TakeEdits()
    {
        _isTaken = true;
        return encode();
    }
}

/// <summary>
/// Takes the reminders out of an actor's writes before Akka sees them, so that event adapters and the actor's
/// handlers get the plain events. The <see cref="EventWriter"/> finds them again by the writer and the number
/// of the first event, whenever and on whichever thread Akka calls the plugin.
/// </summary>
internal static class WrittenReminders
{
    // Each incarnation of an actor has one instance of its writer's text, which all its events share.
    // So what a failed write leaves here goes with that actor.
    private static readonly ConditionalWeakTable<string, ConcurrentDictionary<long, EventWithReminders>>
        ByWriter = [];

    /// <summary>Returns a message of the journal with plain events.</summary>
    public static object Detach(object message) =>
        message is WriteMessages writes && writes.Messages.Any(write => Attached(write) is not null)
            ? new WriteMessages(
                [.. writes.Messages.Select(Unwrap)], writes.PersistentActor, writes.ActorInstanceId)
            : message;

    /// <summary>Returns the reminders of the write that begins with an event, once.</summary>
    public static EventWithReminders? Take(IPersistentRepresentation first) =>
        first.WriterGuid is { } writer && ByWriter.TryGetValue(writer, out var waiting)
        && waiting.TryRemove(first.SequenceNr, out var attached)
            ? attached
            : null;

    private static IPersistentEnvelope Unwrap(IPersistentEnvelope write)
    {
        if (Attached(write) is not { } attached) return write;

        var events = (IImmutableList<IPersistentRepresentation>)write.Payload;
        ByWriter.GetOrCreateValue(events[0].WriterGuid)[events[0].SequenceNr] = attached;
        return new AtomicWrite(events.SetItem(0, events[0].WithPayload(attached.Event)));
    }

    private static EventWithReminders? Attached(IPersistentEnvelope write) =>
        write is AtomicWrite { Payload: IImmutableList<IPersistentRepresentation> and [var first, ..] }
            ? first.Payload as EventWithReminders
            : null;
}
