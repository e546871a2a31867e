using RaftAkka.Persistence.Reminders;

namespace RaftAkka.Cluster.Reminders;

/// <summary>A reminder with its position in the queue.</summary>
/// <param name="Reminder">The reminder.</param>
/// <param name="Position">Holds until it is acknowledged, canceled, replaced or claimed again.</param>
internal sealed record ClaimedReminder(StoredReminder Reminder, QueuePosition Position);
