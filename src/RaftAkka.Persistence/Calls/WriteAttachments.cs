using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Akka.Persistence;
using RaftAkka.Persistence.AkkaInternals;
using RaftAkka.Persistence.Formats;

namespace RaftAkka.Persistence.Calls;

/// <summary>The payload of a write's first event, if that write also changes reminders.</summary>
/// <param name="event">The event.</param>
/// <param name="encode">Returns the edits of reminders. An exception rejects the write.</param>
/// <param name="explain">
/// Creates the exception that rejects the write if the servers refuse the edits.
/// </param>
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
/// The reminders that a write carries beside its events. They are taken out before Akka sees the write, so
/// that event adapters and the actor's handlers get the plain events. The <see cref="EventWriter"/> finds
/// them again by the writer and the first event's number, on whichever thread Akka calls the plugin.
/// </summary>
internal static class WriteAttachments
{
    // Keyed by the WriterGuid string instance, which all events of one actor incarnation share. So entries
    // left by a failed write are garbage-collected with that actor.
    private static readonly ConditionalWeakTable<string, Dictionary<long, EventWithReminders>> ByWriter = [];

    /// <summary>
    /// Detaches the reminders from a write request, and returns the request with plain events.
    /// </summary>
    public static object Detach(object message) =>
        message is WriteMessages writes && WriteParts.Of(writes).Any(HasAttachments)
            ? WriteParts.Replace(writes, Unwrap)
            : message;

    /// <summary>Removes and returns the reminders of the write that begins with this event.</summary>
    public static EventWithReminders? Take(IPersistentRepresentation first)
    {
        if (first.WriterGuid is not { } writer || !ByWriter.TryGetValue(writer, out var waiting)) return null;

        lock (waiting) return waiting.Remove(first.SequenceNr, out var attached) ? attached : null;
    }

    private static AtomicWrite Unwrap(AtomicWrite write)
    {
        if (!HasAttachments(write)) return write;

        var events = (IImmutableList<IPersistentRepresentation>)write.Payload;
        var first = events[0];
        var reminders = (EventWithReminders)first.Payload;
        var waiting = ByWriter.GetOrCreateValue(first.WriterGuid);
        lock (waiting) waiting[first.SequenceNr] = reminders;
        return new AtomicWrite(events.SetItem(0, first.WithPayload(reminders.Event)));
    }

    private static bool HasAttachments(object write) =>
        write is AtomicWrite { Payload: IImmutableList<IPersistentRepresentation> and [var first, ..] }
        && first.Payload is EventWithReminders;
}
