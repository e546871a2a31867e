using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.State;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Reminders;

/// <summary>
/// Counts the overdue reminders at the front of each queue. The work does not grow with the number of
/// reminders. The answer reveals arbitrary ids, so the query has no <c>Scope</c>.
/// </summary>
/// <param name="DueBefore">A reminder is overdue if it was due before this time.</param>
/// <param name="AttemptsMin">It is also overdue after so many attempts.</param>
/// <param name="Before">Only reminders whose next attempt is before this time count.</param>
internal sealed record ListOverdue(long DueBefore, long AttemptsMin, long Before) : JournalQuery<OverdueList>
{
    public bool Includes(StoredReminder reminder) =>
        reminder.Due < DueBefore || reminder.CountedAttempts >= AttemptsMin;
}

/// <summary>The overdue reminders of one queue.</summary>
/// <param name="Count">Their number.</param>
/// <param name="Oldest">At least one of them, without payloads, by due time.</param>
internal sealed record OverdueQueue(long Count, List<StoredReminder> Oldest);

/// <summary>The answer to <see cref="ListOverdue"/>.</summary>
/// <param name="Queues">The queues that have overdue reminders.</param>
/// <param name="IsComplete">False if the search has ended at a limit, so that there may be more.</param>
internal sealed record OverdueList(List<OverdueQueue> Queues, bool IsComplete)
{
    /// <exception cref="InvalidDataException">The bytes are not a valid list.</exception>
    public static OverdueList Decode(ReadOnlySpan<byte> bytes)
    {
        var fields = new Unpacker(bytes);
        var list = new OverdueList([], IsComplete: fields.Number(1) == 1);
        while (fields.HasMore) list.Queues.Add(new(fields.Number(), StoredReminder.ReadAll(fields.Bytes())));
        return list;
    }

    public byte[] Encode()
    {
        using var fields = new Packer();
        fields.Number(IsComplete ? 1 : 0);
        foreach (var (count, oldest) in Queues)
        {
            using var reminders = new Packer();
            foreach (var reminder in oldest) reminder.WriteTo(reminders);
            fields.Number(count).Bytes(reminders.Written);
        }

        return fields.ToArray();
    }
}

/// <summary>Answers <see cref="ListOverdue"/> from a view of the state.</summary>
internal static class OverdueReads
{
    private const int QueuesMax = 20, OldestMax = 10;

    public static OverdueList List(ListOverdue query, IStateReader view)
    {
        ImportLock.RequireOpen(view);

        var (queues, isComplete) = (new List<OverdueQueue>(), true);
        foreach (var (next, isWhole) in ReminderReads.SearchQueues(view, prefix: [], query.Before))
        {
            isComplete &= isWhole;
            var overdue = next.Where(row => query.Includes(row.Reminder))
                .Where(row => !ReminderReads.IsKeptWaiting(view, row.Reminder))
                .Select(row => ReminderReads.WithWriter(view, row)).OfType<StoredReminder>()
                .OrderBy(reminder => reminder.Due).ToList();
            if (overdue is []) continue;
            if (queues.Count == QueuesMax) return new OverdueList(queues, IsComplete: false);

            queues.Add(
                new(overdue.Count, [.. overdue.Take(OldestMax).Select(one => one with { Message = [] })]));
        }

        return new OverdueList(queues, isComplete);
    }
}
