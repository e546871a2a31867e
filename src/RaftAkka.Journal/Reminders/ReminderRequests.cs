using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;

namespace RaftAkka.Persistence.Reminders;

/// <summary>Applies <see cref="ReminderEdit"/>s in their order: all, or none.</summary>
internal sealed record ChangeReminders(ReadOnlyMemory<byte> Edits) : JournalCommand;

/// <summary>Stores events and applies <see cref="ReminderEdit"/>s: both, or neither.</summary>
internal sealed record WriteWithReminders(
    ReadOnlyMemory<byte> Id, long Known, ReadOnlyMemory<byte> Events, ReadOnlyMemory<byte> Edits)
    : WriteEvents(Id, Known, Events);

/// <summary>
/// Claims the reminders of a queue that are due by the clocks of both the leader and the node. They cannot be
/// claimed again until a back-off has passed, which doubles with each attempt. Times are in ticks.
/// </summary>
internal record ClaimReminders(
    ReadOnlyMemory<byte> Queue, long NodeTime, long CountMax, long MinBackoff, long MaxBackoff)
    : JournalCommand
{
    /// <summary>Whether a test sets the node's time, which the leader's clock must then not limit.</summary>
    public bool IgnoresLeaderClock { get; init; }

    public override ReadOnlyMemory<byte> Scope => Queue;
}

/// <summary>
/// Raises the state to feature level 1, which shows that all servers support reminders and projections. Their
/// first use then need not wait for an answer from each server. Earlier releases have no request that only
/// raises the level, so this is a claim that cannot find a reminder.
/// </summary>
internal sealed record AdoptReminders()
    : ClaimReminders("/"u8.ToArray(), NodeTime: 0, CountMax: 0, MinBackoff: 0, MaxBackoff: 0);

/// <summary>Reads the reminders that are still at the positions which a claim has given them.</summary>
internal sealed record ReadClaimed(ReadOnlyMemory<byte> Queue, IReadOnlyList<QueuePosition> Positions)
    : JournalQuery<List<StoredReminder>>
{
    public override ReadOnlyMemory<byte> Scope => Queue;
}

/// <summary>Reads a page of reminders, in the order of their <see cref="StoredReminder.Name"/>s.</summary>
/// <param name="Prefix">The prefix of their names.</param>
/// <param name="CountMax">The maximum number of reminders in the page.</param>
/// <param name="After">The last name on the previous page; empty for the first page.</param>
internal sealed record ListReminders(
    ReadOnlyMemory<byte> Prefix, long CountMax, ReadOnlyMemory<byte> After = default)
    : JournalQuery<List<StoredReminder>>
{
    /// <summary>Whether the sender is an import, which may read while it is unfinished.</summary>
    public bool IsOfImport { get; init; }

    public override ReadOnlyMemory<byte> Scope => Prefix;
}

/// <summary>
/// Reads a page of the pending messages that the writes of an id have sent, or that are addressed to a
/// recipient, in the order of their names. The answer reveals other ids, so the query has no <c>Scope</c>.
/// </summary>
/// <param name="Id">The persistence id.</param>
/// <param name="Recipient">Empty for none.</param>
/// <param name="CountMax">The maximum number of messages in the page.</param>
/// <param name="From">The <see cref="MessagePage.Next"/> of the page before; empty for the first.</param>
internal sealed record ListMessages(
    ReadOnlyMemory<byte> Id, ReadOnlyMemory<byte> Recipient, long CountMax,
    ReadOnlyMemory<byte> From = default) : JournalQuery<MessagePage>;

/// <summary>
/// Reads a page of a queue's reminders with one open claim, in the order of their next attempts.
/// </summary>
/// <param name="Queue">The queue's name.</param>
/// <param name="Since">The earliest time of a next attempt.</param>
/// <param name="Before">The time at which the list ends.</param>
/// <param name="From">The <see cref="MessagePage.Next"/> of the page before; empty for the first.</param>
internal sealed record ListClaimedOnce(
    ReadOnlyMemory<byte> Queue, long Since, long Before, ReadOnlyMemory<byte> From = default)
    : JournalQuery<MessagePage>
{
    public override ReadOnlyMemory<byte> Scope => Queue;
}

/// <summary>
/// Finds the reminder with the earliest due time among those at the front of each queue. The answer has at
/// most one reminder. The work does not grow with the number of reminders.
/// </summary>
/// <param name="Prefix">The beginning of the queues' names.</param>
/// <param name="Before">Only reminders whose next attempt is before this time count.</param>
internal sealed record FindOldestReminder(ReadOnlyMemory<byte> Prefix, long Before)
    : JournalQuery<List<StoredReminder>>
{
    public override ReadOnlyMemory<byte> Scope => Prefix;
}

/// <summary>Waits until the time of a queue's first reminder differs from <c>KnownFirst</c>.</summary>
internal sealed record PollReminders(ReadOnlyMemory<byte> Queue, long KnownFirst) : JournalQuery<QueueStart>
{
    public override ReadOnlyMemory<byte> Scope => Queue;
}
