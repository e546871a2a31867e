using System.Text;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Persistence.Wire;
using RaftAkka.Protocol;

namespace RaftAkka.Persistence;

/// <summary>
/// Interprets the <c>keys</c> of <c>raft.tls.access</c> as prefixes of persistence ids and of reminder
/// recipients. Queries by tag, of all events and of persistence ids span all ids, so they need a rule without
/// <c>keys</c>. The plugin's servers use this policy.
/// </summary>
public sealed class JournalPolicy : IKeyPolicy
{
    /// <inheritdoc/>
    public bool IsWithin(ReadOnlySpan<byte> request, ReadOnlySpan<byte> prefix) =>
        IsWithinAny(request, [prefix.ToArray()]);

    /// <inheritdoc/>
    public bool IsWithinAny(ReadOnlySpan<byte> request, IReadOnlyList<byte[]> prefixes)
    {
        ArgumentNullException.ThrowIfNull(prefixes);
        try
        {
            using var copy = Packer.CopyOf(request);
            return RequestDecoder.Decode(copy.WrittenMemory) switch
            {
                PingJournal or ProbeWrite or AdoptRules or PollErases or ReadUseOfHeaders =>
                    prefixes.Count > 0,
                ChangeReminders change => CoversRecipients(prefixes, change.Edits.Span),
                ChangeMessages change => MessageEdit.ReadAll(change.Edits.Span)
                    .TrueForAll(edit => Covers(prefixes, Encoding.UTF8.GetBytes(edit.Message.Recipient))),
                PauseDeliveries { Class.IsEmpty: false } pause =>
                    Covers(prefixes, [.. pause.Class.Span, (byte)'/']),
                WriteWithReminders write =>
                    Covers(prefixes, write.Id.Span) && CoversRecipients(prefixes, write.Edits.Span),
                EraseWithRecipients erase => Covers(prefixes, erase.Id.Span)
                    && erase.Recipients.All(one => Covers(prefixes, Encoding.UTF8.GetBytes(one))),
                StoreAndErase last when !Covers(prefixes, Encoding.UTF8.GetBytes(last.Recipient)) => false,
                StoreDecisions write => Covers(prefixes, write.Id.Span)
                    && StoredDecision.ReadAll(write.Decisions).TrueForAll(one => Covers(prefixes, one)),
                var other => Covers(prefixes, other.Scope.Span),
            };
        }
        catch (InvalidDataException)
        {
            return false;
        }
    }

    private static bool Covers(IReadOnlyList<byte[]> prefixes, StoredDecision decision) =>
        CoversRecipients(prefixes, decision.Edits.Span)
        && (decision.Cause is not HandledMessage handled
            || Covers(prefixes, Encoding.UTF8.GetBytes(handled.Reminder.Recipient)));

    private static bool CoversRecipients(IReadOnlyList<byte[]> prefixes, ReadOnlySpan<byte> edits) =>
        ReminderEdit.ReadAll(edits)
            .TrueForAll(edit => Covers(prefixes, Encoding.UTF8.GetBytes(edit.Reminder.Recipient)));

    private static bool Covers(IReadOnlyList<byte[]> prefixes, ReadOnlySpan<byte> name)
    {
        for (var at = 0; at < prefixes.Count; at++)
            if (name.StartsWith(prefixes[at])) return true;
        return false;
    }
}
