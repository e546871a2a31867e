using System.Text;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.State;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Reminders;

/// <summary>Answers the queries for a <see cref="MessagePage"/> from a view of the state.</summary>
internal static class MessageReads
{
    /// <summary>A page ends after this many reminder names, even if none of them is a message.</summary>
    public const int NamesMax = 1000;

    // Limits the payload bytes per page: payloads are not sent, but the storage engine has to read them.
    private const int PayloadBytesMax = 4 * 1024 * 1024;

    private const byte Separator = 0xFF;

    private static readonly byte[] Prefix = Encoding.UTF8.GetBytes(MessageKeys.Prefix);

    public static MessagePage List(ListMessages query, IStateReader view)
    {
        ImportLock.RequireOpen(view);

        var from = query.From.ToArray();
        var sent = IdRecord.Find(view, query.Id.Span) is { } id ? Sent(view, id.Number, from) : [];
        var received = query.Recipient.IsEmpty ? [] : Received(view, query.Recipient.ToArray(), from);
        var messages = new List<StoredReminder>();
        var (names, answerBytes, payloadBytes) = (0, 0, 0);
        foreach (var name in Union(sent, received))
        {
            if (messages.Count >= query.CountMax || names++ == NamesMax
                || answerBytes >= Page.BytesMax || payloadBytes >= PayloadBytesMax)
                return new MessagePage(messages, Next: name);
            if (!IsMessage(name)) continue;

            var row = ReminderTable.Find(view, name)!;
            payloadBytes += row.Reminder.Message.Length;
            if (ReminderReads.WithWriter(view, row) is not { } message) continue;

            messages.Add(message with { Message = [] });
            answerBytes += name.Length + (message.Writer?.Length ?? 0);
        }

        return new MessagePage(messages, Next: []);
    }

    public static MessagePage List(ListClaimedOnce query, IStateReader view)
    {
        var (queue, messages) = (Encoding.UTF8.GetString(query.Queue.Span), new List<StoredReminder>());
        var (first, end) =
            (ReminderTable.DueKey(queue, (query.Since, 0)), ReminderTable.DueKey(queue, (query.Before, 0)));
        if (query.From.Span.SequenceCompareTo(first) > 0) first = query.From.ToArray();
        if (first.AsSpan().SequenceCompareTo(end) >= 0) return new MessagePage(messages, Next: []);

        using var next = view.Scan(first, end);
        for (var (names, answerBytes, payloadBytes) = (0, 0, 0); next.MoveNext(); names++)
        {
            if (names == NamesMax || answerBytes >= Page.BytesMax || payloadBytes >= PayloadBytesMax)
                return new MessagePage(messages, next.Key.ToArray());

            var row = ReminderTable.Find(view, next.Value)!;
            payloadBytes += row.Reminder.Message.Length;
            if (row.Reminder.OpenClaims != 1) continue;

            messages.Add(row.Reminder with { Message = [] });
            answerBytes += next.Value.Length;
        }

        return new MessagePage(messages, Next: []);
    }

    // The index also has the id's other reminders, which may be millions. For each consecutive run of those,
    // this returns only the first name, so that the page can count the work, and seeks past the rest.
    private static IEnumerable<byte[]> Sent(IStateReader view, long writer, byte[] from)
    {
        for (var start = from; start is not null;)
        {
            using var index = view.Scan(
                ReminderTable.WriterKey(writer, start), ReminderTable.WriterKey(writer + 1, []));
            start = null;
            while (start is null && index.MoveNext())
            {
                var name = index.Key[(1 + sizeof(long))..].ToArray();
                if (!IsMessage(name)) start = AfterOtherReminders(name);
                yield return name;
            }
        }
    }

    private static IEnumerable<byte[]> Received(IStateReader view, byte[] recipient, byte[] from)
    {
        byte[] first = [.. recipient, Separator, .. Prefix];
        var end = Keys.EndOf(first);
        if (from.AsSpan().SequenceCompareTo(end) >= 0) yield break;

        var start = from.AsSpan().SequenceCompareTo(first) > 0 ? from : first;
        using var rows = view.Scan(ReminderTable.KeyOf(start), ReminderTable.KeyOf(end));
        while (rows.MoveNext()) yield return rows.Key[1..].ToArray();
    }

    // Merges two sorted sequences without duplicates: a self-addressed message appears in both.
    private static IEnumerable<byte[]> Union(IEnumerable<byte[]> first, IEnumerable<byte[]> second)
    {
        using var left = first.GetEnumerator();
        using var right = second.GetEnumerator();
        var (hasLeft, hasRight) = (left.MoveNext(), right.MoveNext());
        while (hasLeft || hasRight)
        {
            var order = !hasRight ? -1
                : !hasLeft ? 1
                : left.Current.AsSpan().SequenceCompareTo(right.Current);
            yield return order <= 0 ? left.Current : right.Current;
            if (order <= 0) hasLeft = left.MoveNext();
            if (order >= 0) hasRight = right.MoveNext();
        }
    }

    private static bool IsMessage(ReadOnlySpan<byte> name) =>
        name[(name.IndexOf(Separator) + 1)..].StartsWith(Prefix);

    // A recipient's other reminders sort before and after its messages.
    private static byte[] AfterOtherReminders(ReadOnlySpan<byte> name)
    {
        var recipient = name[..(name.IndexOf(Separator) + 1)];
        byte[] firstMessage = [.. recipient, .. Prefix];
        return name.SequenceCompareTo(firstMessage) < 0 ? firstMessage : Keys.EndOf(recipient);
    }
}
