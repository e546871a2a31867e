using RaftAkka.Persistence.Formats;

namespace RaftAkka.Persistence.Reminders;

/// <summary>All edits are applied.</summary>
/// <param name="Found">The number of edits that have found a reminder with their name.</param>
internal sealed record RemindersChanged(long Found) : JournalReply;

/// <summary>The result of a claim. It omits the messages, because client sessions store results.</summary>
/// <param name="First">The time at which the queue's next reminder can be claimed.</param>
/// <param name="LeaderTime">The time of the claim in the log.</param>
/// <param name="Positions">Identifies the claimed reminders for <see cref="ReadClaimed"/>.</param>
internal sealed record RemindersClaimed(long First, long LeaderTime, IReadOnlyList<QueuePosition> Positions)
    : JournalReply;

/// <summary>Where a claim has put a reminder in its queue. Any change of the reminder moves it.</summary>
internal readonly record struct QueuePosition(long Time, long Serial);

/// <summary>A write refers to a reminder that is already acknowledged, canceled or replaced.</summary>
internal sealed record MessageNotPending : JournalRefusal;

/// <summary>No node has ever hosted the recipients of this queue.</summary>
internal sealed record UnknownRecipient(string Queue) : JournalRefusal;

/// <summary>A queue has this many reminders, and the edits would exceed its limit.</summary>
internal sealed record TooManyReminders(string Queue, long Count) : JournalRefusal;

/// <summary>The time at which a queue's next reminder can be claimed; 0 if the queue is unknown.</summary>
internal sealed record QueueStart(long First);

/// <summary>The answer to <see cref="ListMessages"/> and <see cref="ListClaimedOnce"/>.</summary>
/// <param name="Messages">They have no payloads. A page may have none, although more pages follow.</param>
/// <param name="Next">Where the next page begins; empty after the last page.</param>
internal sealed record MessagePage(List<StoredReminder> Messages, byte[] Next);
