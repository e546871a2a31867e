using System.Text;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Persistence.State;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Erasing;

/// <summary>
/// Finds the pending messages that still hold an erased id, and perhaps its data, in the state.
/// </summary>
internal static class MessagesOfErased
{
    private const int PayloadBytesMax = 4 * 1024 * 1024;

    public static MessagePage List(ListMessagesOfErased query, IStateReader view)
    {
        var (found, foundBytes, payloadBytes) = (new List<StoredReminder>(), 0, 0);
        var prefixes = AggregateRecipients.ClassesIn(view).ToDictionary(one => one.Region, one => one.Prefix);
        using var rows = view.Scan(ReminderTable.KeyOf(query.From.Span), ReminderTable.KeyOf([0xFF]));
        for (var names = 0; rows.MoveNext(); names++, payloadBytes += rows.Value.Length)
        {
            var name = rows.Key[1..];
            if (names == MessageReads.NamesMax || foundBytes >= Page.BytesMax
                || payloadBytes >= PayloadBytesMax)
                return new MessagePage(found, Next: name.ToArray());

            var (recipient, key) = StoredReminder.OfName(name);
            if (!MessageKeys.IsMessage(key)) continue;
            if (!IsFromErased(key, view) && !HasErasedCause(key, view)
                && !IsErased(recipient, prefixes, view))
                continue;

            var message = ReminderTable.Decode(name, rows.Value).Reminder;
            found.Add(message with { Message = [] });
            foundBytes += rows.Key.Length + rows.Value.Length - message.Message.Length;
        }

        return new MessagePage(found, Next: []);
    }

    // A reused id continues its revisions, so its new messages sort after those from before the erase.
    private static bool IsFromErased(string key, IStateReader view) =>
        MessageKeys.SenderOf(key) is { } sender
        && EraseMarks.Find(view, Encoding.UTF8.GetBytes(sender)) is { Erases: > 0 } mark
        && string.CompareOrdinal(key, MessageKeys.OfAggregate(sender, mark.Revision + 1, index: 0)) < 0;

    private static bool HasErasedCause(string key, IStateReader view) =>
        MessageKeys.CauseOf(key) is var (offset, idHash)
        && view.Find(EraseMarks.KeyOfHash(idHash)) is { } mark && EraseMark.Decode(mark).Offset > offset;

    private static bool IsErased(string recipient, Dictionary<string, string> prefixes, IStateReader view) =>
        recipient.Split('/', 2) is [var region, var id]
            ? prefixes.TryGetValue(region, out var prefix) && IsErased(prefix + id, view)
            : IsErased(recipient, view);

    private static bool IsErased(string persistenceId, IStateReader view)
    {
        var id = Encoding.UTF8.GetBytes(persistenceId);
        return EraseMarks.Find(view, id) is { Offset: > 0 } mark
            && (IdRecord.Find(view, id)?.ReadHighest(view) ?? 0) <= mark.SequenceNr;
    }
}
