using RaftAkka.Persistence.Reminders;

namespace RaftAkka.Cluster.Reminders;

/// <summary>The due reminders that the journal has given to this node.</summary>
/// <param name="Reminders">Nobody gets them again until their back-off ends.</param>
/// <param name="First">The earliest time at which the queue has another one to claim, in ticks.</param>
/// <param name="LeaderTime">The clock of the journal's leader, in ticks.</param>
internal sealed record ReminderClaim(List<ClaimedReminder> Reminders, long First, long LeaderTime);

/// <summary>A reminder with its position in the queue.</summary>
/// <param name="Reminder">The reminder.</param>
/// <param name="Position">Holds until it is acknowledged, canceled, replaced or claimed again.</param>
internal sealed record ClaimedReminder(StoredReminder Reminder, QueuePosition Position);
