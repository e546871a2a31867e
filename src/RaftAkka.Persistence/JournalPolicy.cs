using System.Text;
using RaftAkka.Persistence.Wire;
using RaftAkka.Protocol;

namespace RaftAkka.Persistence;

/// <summary>
/// Makes the <c>keys</c> of <c>raft.tls.access</c> the beginnings of persistence ids, and of the
/// recipients of reminders. Queries by tag, of all events and of the ids span all ids, so they need a rule
/// without <c>keys</c>. The plugin's servers use it.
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
            var decoded = JournalCall.Decode(request);
            if (decoded.Kind == CallKind.Ping || decoded.IsWriteProbe) return prefixes.Count > 0;
            if (decoded.Source != Source.Id) return Covers(prefixes, []);
            if (decoded.Kind != CallKind.ChangeReminders && !Covers(prefixes, decoded.Name)) return false;

            foreach (var edit in decoded.Reminders.IsEmpty ? [] : ReminderEdit.AllOf(decoded))
                if (!Covers(prefixes, Encoding.UTF8.GetBytes(edit.Reminder.Recipient))) return false;
            return true;
        }
        catch (InvalidDataException)
        {
            return false;
        }
    }

    private static bool Covers(IReadOnlyList<byte[]> prefixes, ReadOnlySpan<byte> name)
    {
        for (var at = 0; at < prefixes.Count; at++)
            if (name.StartsWith(prefixes[at])) return true;
        return false;
    }
}
