using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.State;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Reminders;

/// <summary>Answers the queries about failing, parked and paused messages from a view of the state.</summary>
internal static class StatusReads
{
    public static List<StoredReminder> List(ListTroubled query, IStateReader view)
    {
        ImportLock.RequireOpen(view);

        var prefix = StatusIndex.TroubledKey(query.Prefix.Span);
        var continues = !query.After.IsEmpty && query.After.Span.SequenceCompareTo(query.Prefix.Span) >= 0;
        using var index = view.Scan(
            continues ? [.. StatusIndex.TroubledKey(query.After.Span), 0] : prefix, [.. prefix, 0xFF, 0xFF]);
        var page = new ReminderReads.ReminderPage(view);
        while (page.Bytes < Page.BytesMax && index.MoveNext())
            page.Add(ReminderTable.Find(view, index.Key[2..])!);
        return page.Reminders;
    }

    public static Deliveries Read(ReadDeliveries query, IStateReader view) => new(
        Pauses.ReadFrom(view),
        ReminderTable.FindQueues(view, query.Prefix.Span).ConvertAll(queue =>
            new QueueCounts(queue.Name, queue.Failing, queue.Parked, queue.Lanes.Sum(lane => lane.Waiting))));

    /// <summary>
    /// Flags the first message if its queue is paused. A recipient handles a sender's next messages without a
    /// claim, so it would not learn of the pause otherwise.
    /// </summary>
    public static List<StoredReminder> MarkIfPaused(List<StoredReminder> messages, IStateReader view) =>
        messages is [var first, ..] && Pauses.ReadFrom(view).Covers(first.Queue)
            ? [first with { Status = (first.Status ?? MessageStatus.None) with { IsPaused = true } }]
            : messages;
}
