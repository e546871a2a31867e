using System.Text;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.State;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Reminders;

/// <summary>Answers the queries for reminders from a view of the state.</summary>
internal static class ReminderReads
{
    // The bytes that a search reads per queue and in total. It reads at least one reminder of each queue.
    private const int SearchedBytesMax = 1024 * 1024, AllSearchedBytesMax = 8 * SearchedBytesMax;

    // A small reminder is counted as this many bytes, to cover the cost of its two lookups.
    private const int RowBytesMin = 1024;

    public static List<StoredReminder> List(ListReminders query, IStateReader view)
    {
        if (!query.IsOfImport) ImportLock.RequireOpen(view);

        var prefix = ReminderTable.KeyOf(query.Prefix.Span);
        var continues = !query.After.IsEmpty && query.After.Span.SequenceCompareTo(query.Prefix.Span) >= 0;
        using var rows = view.Scan(
            continues ? [.. ReminderTable.KeyOf(query.After.Span), 0] : prefix, [.. prefix, 0xFF, 0xFF]);
        var page = new ReminderPage(view);
        while (page.Reminders.Count < query.CountMax && page.Bytes < Page.BytesMax && rows.MoveNext())
            page.Add(ReminderTable.Decode(rows.Key[1..], rows.Value));
        return page.Reminders;
    }

    public static List<StoredReminder> Claimed(ReadClaimed query, IStateReader view)
    {
        var queue = Encoding.UTF8.GetString(query.Queue.Span);
        var page = new ReminderPage(view);
        foreach (var (time, serial) in query.Positions)
            if (view.Find(ReminderTable.DueKey(queue, (time, serial))) is { } name
                && page.Bytes < JournalLimits.WriteBytesMax / 2)
                page.Add(ReminderTable.Find(view, name)!);
        return page.Reminders;
    }

    public static List<StoredReminder> Oldest(FindOldestReminder query, IStateReader view)
    {
        var page = new ReminderPage(view);
        var next = SearchQueues(view, query.Prefix.ToArray(), query.Before).SelectMany(queue => queue.Next);
        var late = next.OrderBy(row => row.Reminder.Due).Where(row => !IsKeptWaiting(view, row.Reminder));
        if (late.FirstOrDefault() is { } oldest) page.Add(oldest);
        return page.Reminders;
    }

    /// <summary>
    /// Whether the reminder is delayed on purpose, or is behind a delayed message from the same sender.
    /// </summary>
    public static bool IsKeptWaiting(IStateReader view, StoredReminder reminder)
    {
        if (reminder.Status is { IsKeptWaiting: true }) return true;
        if (!MessageKeys.IsMessage(reminder.Key)) return false;

        var prefix = ReminderTable.KeyOf(reminder.SenderPrefix());
        using var rows = view.Scan(prefix, Keys.EndOf(prefix));
        return rows.MoveNext()
            && ReminderTable.Decode(rows.Key[1..], rows.Value).Reminder.Status is { IsKeptWaiting: true };
    }

    /// <summary>
    /// For each queue, the first reminders whose next attempt is before a time, and whether those are all.
    /// It leaves out the paused queues.
    /// </summary>
    public static IEnumerable<(List<ReminderRow> Next, bool IsWhole)> SearchQueues(
        IStateReader view, byte[] prefix, long before)
    {
        var pauses = Pauses.ReadFrom(view);
        var queues = ReminderTable.FindQueues(view, prefix)
            .FindAll(queue => queue.First.Time < before && !pauses.Covers(queue.Name));
        var bytesMax = Math.Clamp(AllSearchedBytesMax / Math.Max(queues.Count, 1), 1, SearchedBytesMax);
        return queues.Select(Search);

        (List<ReminderRow>, bool) Search(ReminderQueue queue)
        {
            var rows = new List<ReminderRow>();
            using var next = view.Scan(
                ReminderTable.DueKey(queue.Name, queue.First), ReminderTable.DueKey(queue.Name, (before, 0)));
            for (var bytes = 0; next.MoveNext();)
            {
                if (bytes >= bytesMax) return (rows, false);

                rows.Add(ReminderTable.Find(view, next.Value)!);
                bytes += Math.Max(rows[^1].Reminder.Message.Length, RowBytesMin);
            }

            return (rows, true);
        }
    }

    /// <summary>
    /// Returns the reminder with its writer's id; null if the first step of an erase has removed it.
    /// </summary>
    public static StoredReminder? WithWriter(IStateReader view, ReminderRow row)
    {
        if (ErasedRecipients.Covers(view, row)) return null;
        if (row.Writer == 0) return row.Reminder;

        var id = view.Find(new Keys(stackalloc byte[Keys.ShortBytes]).Number(row.Writer));
        if (id is not null) return row.Reminder with { Writer = Encoding.UTF8.GetString(id) };

        return ReminderTable.Survives(view, row) ? row.Reminder.WithoutError() : null;
    }

    /// <summary>Collects reminders with their writers, and counts their bytes.</summary>
    public sealed class ReminderPage(IStateReader view)
    {
        public List<StoredReminder> Reminders { get; } = [];

        public int Bytes { get; private set; }

        public void Add(ReminderRow row)
        {
            if (WithWriter(view, row) is not { } reminder) return;

            using var encoded = new Packer();
            Bytes += reminder.WriteTo(encoded).Length;
            Reminders.Add(reminder);
        }
    }
}
