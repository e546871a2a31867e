using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Persistence.State;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Erasing;

/// <summary>The part of an erase that concerns the messages and reminders to the id's recipients.</summary>
internal sealed class RecipientErasures(IStateWriter state, ReminderTable table, PurgeTable purges)
{
    private const int KeysPerRow = 3;
    private const int RowsMax = JournalLimits.DeleteKeysMax / KeysPerRow;

    /// <summary>
    /// Finds a pending message, and prefers one that will not be delivered without intervention.
    /// </summary>
    public MessagePending? FindPending(IReadOnlyList<string> recipients) =>
        recipients.Select(FindPending).OfType<MessagePending>().MaxBy(pending => pending.Obstacle);

    /// <summary>Counts up to <see cref="EraseContinues.DroppedMax"/>.</summary>
    public int CountMessages(IReadOnlyList<string> recipients) => recipients.SelectMany(MessagesOf)
        .Take(EraseContinues.DroppedMax).Count(row => !ReminderTable.IsErased(state, row));

    /// <summary>
    /// Marks all of the recipients' reminders as removed, and deletes as many rows as one step may.
    /// </summary>
    public void Remove(IReadOnlyList<string> recipients, bool dropsMessages)
    {
        var budget = RowsMax;
        foreach (var recipient in recipients)
        {
            var name = new StoredReminder(recipient, Key: "");
            using (var rows = Scan(ReminderTable.KeyOf(name.Name())))
                if (!rows.MoveNext()) continue;

            purges.OnErased();
            var last = table.Open(name.Queue).LastSerial;
            var messages = dropsMessages ? last : table.Erased.Find(recipient)?.Messages ?? 0;
            budget -= Delete(recipient, new ErasedRange(last, messages, From: []), budget);
        }
    }

    /// <summary>Deletes further rows of removed reminders. Returns false if none was left.</summary>
    public bool TryContinue()
    {
        if (table.Erased.First is not { } recipient) return false;

        Delete(recipient, table.Erased.Find(recipient)!, RowsMax);
        return true;
    }

    private static byte[] PrefixOfMessages(string recipient) =>
        new StoredReminder(recipient, MessageKeys.Prefix).Name();

    private IStateCursor Scan(byte[] prefix) => state.Scan(prefix, Keys.EndOf(prefix));

    private IEnumerable<ReminderRow> MessagesOf(string recipient)
    {
        using var rows = Scan(ReminderTable.KeyOf(PrefixOfMessages(recipient)));
        while (rows.MoveNext()) yield return ReminderTable.Decode(rows.Key[1..], rows.Value);
    }

    private MessagePending? FindPending(string recipient)
    {
        var deleted = 0;
        foreach (var row in MessagesOf(recipient))
        {
            if (!ReminderTable.IsErased(state, row)) return Describe(row.Reminder);

            // An unfinished erase has left this row. One command deletes a limited number of rows. It then
            // reports a pending message, so that the client retries the erase, which deletes more.
            table.Delete(row);
            if (++deleted == RowsMax) return new(recipient, row.Reminder.Key, MessageObstacle.None);
        }

        return null;
    }

    private MessagePending Describe(StoredReminder first)
    {
        var parked = ReminderTable.FindQueue(state, first.Queue)!.Parked > 0 ? FindParked(first) : null;
        return MessagePending.Of(parked ?? first, table.Pauses);
    }

    private StoredReminder? FindParked(StoredReminder first)
    {
        using var troubled = Scan(StatusIndex.TroubledKey(PrefixOfMessages(first.Recipient)));
        for (var count = 0; count < RowsMax && troubled.MoveNext(); count++)
            if (ReminderTable.Find(state, troubled.Key[2..]) is { Reminder.Status.IsParked: true } row
                && !ReminderTable.IsErased(state, row))
                return row.Reminder;
        return null;
    }

    // Returns the number of rows that it has read.
    private int Delete(string recipient, ErasedRange range, int budget)
    {
        var (prefix, count) = (ReminderTable.KeyOf(new StoredReminder(recipient, Key: "").Name()), 0);
        using var rows = state.Scan([.. prefix, .. range.From], Keys.EndOf(prefix));
        for (; rows.MoveNext(); count++)
        {
            if (count == budget)
            {
                table.Erased.Put(recipient, range with { From = rows.Key[prefix.Length..].ToArray() });
                return count;
            }

            var row = ReminderTable.Decode(rows.Key[1..], rows.Value);
            if (range.Covers(row)) table.Delete(row);
        }

        table.Erased.Remove(recipient);
        return count;
    }
}
