using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Reminders;

namespace RaftAkka.Persistence.Decisions;

/// <summary>The command or message that caused a decision.</summary>
internal abstract record DecisionCause;

/// <summary>A command, whose key must be unused. Only clients compare fingerprints.</summary>
/// <param name="Key">Its key.</param>
/// <param name="Fingerprint">Distinguishes it from other commands with that key.</param>
/// <param name="Outcome">Its answer or refusal.</param>
internal sealed record DecidedCommand(
    CommandKey Key, ReadOnlyMemory<byte> Fingerprint, ReadOnlyMemory<byte> Outcome) : DecisionCause
{
    /// <summary>
    /// The fingerprint, plus the extra hashes that clients append after an outcome's kind and two fields.
    /// Release 0.8.0 would mistake the result for a different command's fingerprint, so only feature level 7
    /// may store this.
    /// </summary>
    public byte[] WholeFingerprint()
    {
        try
        {
            var fields = new Unpacker(Outcome.Span);
            fields.Number();
            fields.Bytes();
            fields.Bytes();
            if (Fingerprint.Length + fields.Rest.Length <= JournalLimits.FingerprintBytesMax)
                return [.. Fingerprint.Span, .. fields.Rest];
        }
        catch (InvalidDataException)
        {
            // Servers have always accepted any bytes as an outcome.
        }

        return Fingerprint.ToArray();
    }
}

/// <summary>A message or a reminder, which must be pending. The decision acknowledges it.</summary>
/// <param name="Reminder">Only its recipient, key, token and due time are used.</param>
internal sealed record HandledMessage(StoredReminder Reminder) : DecisionCause;

/// <summary>One decision of an aggregate, as servers see it.</summary>
/// <param name="Cause">Its command or message.</param>
/// <param name="Events">Any number of <see cref="EventFields"/>.</param>
/// <param name="Edits">Its messages and changes of reminders, as <see cref="ReminderEdit"/>s.</param>
/// <param name="Trace">The trace context for the edits' handlers; empty without a trace listener.</param>
internal sealed record StoredDecision(
    DecisionCause Cause, ReadOnlyMemory<byte> Events, ReadOnlyMemory<byte> Edits, ReadOnlyMemory<byte> Trace)
{
    private const int OfCommand = 0;
    private const int OfMessage = 1;

    /// <summary>The returned decisions point into the buffer; they do not copy it.</summary>
    /// <exception cref="InvalidDataException">The bytes are not valid decisions.</exception>
    public static List<StoredDecision> ReadAll(ReadOnlyMemory<byte> bytes)
    {
        var all = new List<StoredDecision>(1);
        for (var fields = new Unpacker(bytes.Span); fields.HasMore;)
        {
            if (all.Count == JournalLimits.DecisionsMax)
                throw new InvalidDataException($"a write has at most {all.Count} decisions");

            DecisionCause cause = fields.Number(OfMessage) == OfMessage
                ? new HandledMessage(StoredReminder.Read(ref fields, mayHaveStatus: false))
                : new DecidedCommand(
                    CommandKey.Read(ref fields), fields.BytesOf(bytes, JournalLimits.FingerprintBytesMax),
                    fields.BytesOf(bytes, JournalLimits.OutcomeBytesMax));
            all.Add(new StoredDecision(
                cause, fields.BytesOf(bytes), fields.BytesOf(bytes),
                fields.BytesOf(bytes, JournalLimits.TraceBytesMax)));
        }

        return all;
    }

    public Packer WriteTo(Packer fields)
    {
        if (Cause is DecidedCommand(var key, var fingerprint, var outcome))
            key.WriteTo(fields.Number(OfCommand)).Bytes(fingerprint.Span).Bytes(outcome.Span);
        else
            ((HandledMessage)Cause).Reminder.WriteTo(fields.Number(OfMessage));
        return fields.Bytes(Events.Span).Bytes(Edits.Span).Bytes(Trace.Span);
    }
}
