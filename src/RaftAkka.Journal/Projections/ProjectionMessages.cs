using System.Text;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Persistence.State;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Projections;

/// <summary>
/// Stores the messages of projections. Their sender is the projection, so one recipient gets them in the
/// order in which they were stored, and no erase of a handled event's id removes them.
/// </summary>
/// <remarks>
/// One counter numbers all these messages. The event's offset would not work, because a reset sends the
/// messages of skipped events while later ones are pending, and the journal's lanes expect a sender's keys to
/// rise.
/// </remarks>
internal sealed class ProjectionMessages(IStateWriter state, IdTable ids, ReminderCommands reminders)
{
    /// <summary>
    /// The messages in the effects, each with a distinct temporary key, for checking the limits of their
    /// queues.
    /// </summary>
    public static IEnumerable<ReminderEdit> EditsOf(IReadOnlyList<ProjectionEffect> effects) =>
        effects.OfType<SendMessages>().SelectMany(send => ReminderEdit.ReadAll(send.Edits.Span))
            .Select((edit, at) => WithKey(edit, $"{MessageKeys.Prefix}{at}"));

    /// <summary>
    /// Assigns keys and identities to the effects' messages, and stores them. The effects must have passed
    /// the check for a refusal.
    /// </summary>
    public void Store(ReadOnlySpan<byte> projection, IReadOnlyList<ProjectionEffect> effects, long now)
    {
        if (!effects.Any(effect => effect is SendMessages)) return;

        var sender = Encoding.UTF8.GetString(ProjectionRecord.WriterOf(projection));
        var sent = state.Find(Keys.SentByProjections) is { } stored ? new Unpacker(stored).Number() : 0;
        using var fields = new Packer();
        foreach (var send in effects.OfType<SendMessages>())
        {
            var (edits, idHash) = (ReminderEdit.ReadAll(send.Edits.Span), EraseMarks.HashOf(send.Id.Span));
            for (var at = 0; at < edits.Count; at++)
                edits[at] = WithKey(edits[at], MessageKeys.OfProjection(sender, ++sent, send.Offset, idHash));
            fields.Clear().Text(sender).Bytes(send.Id.Span);
            MessageIdentities.Assign(WriteCause(fields, send), edits);
            reminders.ApplyWithoutWriter(edits, now);
        }

        state.Put(Keys.SentByProjections, fields.Clear().Number(sent).Written);
    }

    private static ReminderEdit WithKey(ReminderEdit edit, string key) =>
        edit with { Reminder = edit.Reminder with { Key = key } };

    // Other services store the identities, so these bytes must never change. If a restore loses an event, and
    // its caller retries the command, the new event has a different offset, number and time. Only the
    // idempotency key stays the same.
    private Packer WriteCause(Packer fields, SendMessages send)
    {
        if (FindCommand(send.Offset) is not var (key, laterEvents) || ids.Find(send.Id.Span) is not { } id)
            return fields.Number(0).Number(send.Fingerprint);

        return fields.Number(1).Number(EraseMarks.Find(state, send.Id.Span).Erases).Bytes(key)
            .Bytes(KeyRecord.Find(state, DecisionKeys.Key(id.Record.Number, key))?.Fingerprint)
            .Number(laterEvents);
    }

    // A caller's key is stored with the last event of its decision. All events of a decision have the same
    // timestamp.
    private (byte[] Key, long LaterEvents)? FindCommand(long offset)
    {
        using var keys = state.Scan(
            new Keys(new byte[Keys.ShortBytes]).CommandAt(offset),
            new Keys(new byte[Keys.ShortBytes]).CommandAt(offset + JournalLimits.WriteEventsMax));
        if (!keys.MoveNext()) return null;

        var last = Keys.Position(keys.Key);
        return DecisionAt(offset) is { } own && own == DecisionAt(last)
            ? (keys.Value.ToArray(), last - offset)
            : null;
    }

    // Returns the same value for all events of one decision, because their offsets and numbers rise together.
    private (string Id, long Ticks, long Shift)? DecisionAt(long offset)
    {
        if (state.Find(new Keys(new byte[Keys.ShortBytes]).Offset(offset)) is not { } record) return null;

        var stored = EventFields.OfRecord(record, out var id);
        return (Convert.ToHexString(id), PendingEvents.TicksOf(stored, out _), offset - stored.SequenceNr);
    }
}
