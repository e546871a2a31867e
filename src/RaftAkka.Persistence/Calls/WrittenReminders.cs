using System.Collections.Immutable;
using Akka.Persistence;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Reminders;

namespace RaftAkka.Persistence.Calls;

/// <summary>The payload of a write's first event, if that write also changes reminders.</summary>
/// <param name="Event">The event.</param>
/// <param name="Encode">Returns the <see cref="ReminderEdit"/>s. An exception rejects the write.</param>
/// <param name="Explain">Makes the cause of the rejection, if the servers refuse the edits.</param>
internal sealed record EventWithReminders(
    object Event, Func<byte[]> Encode, Func<JournalRefusal, Exception> Explain);

/// <summary>
/// Takes the reminders out of an actor's writes before Akka sees them, so that event adapters and the actor's
/// handlers get the plain events. The reminders flow to the <see cref="EventWriter"/> with the call.
/// </summary>
internal static class WrittenReminders
{
    private static readonly AsyncLocal<Dictionary<long, EventWithReminders>?> BySequenceNr = new();

    public static EventWithReminders? Of(AtomicWrite write) =>
        BySequenceNr.Value?.GetValueOrDefault(write.LowestSequenceNr);

    /// <summary>Handles a message of the journal.</summary>
    public static bool Receive(object message, Func<object, bool> receive)
    {
        if (message is not WriteMessages writes || !writes.Messages.Any(write => Attached(write) is not null))
            return receive(message);

        var found = BySequenceNr.Value = [];
        try
        {
            return receive(new WriteMessages(
                [.. writes.Messages.Select(Unwrap)], writes.PersistentActor, writes.ActorInstanceId));
        }
        finally
        {
            BySequenceNr.Value = null;
        }

        IPersistentEnvelope Unwrap(IPersistentEnvelope write)
        {
            if (Attached(write) is not { } attached) return write;

            var events = (IImmutableList<IPersistentRepresentation>)write.Payload;
            found[events[0].SequenceNr] = attached;
            return new AtomicWrite(events.SetItem(0, events[0].WithPayload(attached.Event)));
        }
    }

    private static EventWithReminders? Attached(IPersistentEnvelope write) =>
        write is AtomicWrite { Payload: IImmutableList<IPersistentRepresentation> and [var first, ..] }
            ? first.Payload as EventWithReminders
            : null;
}
