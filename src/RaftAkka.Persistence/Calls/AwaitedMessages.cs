using RaftAkka.Persistence.Reminders;

namespace RaftAkka.Persistence.Calls;

/// <summary>How the wait of an erase for an aggregate's messages has ended.</summary>
/// <param name="HaveArrived">
/// Whether none was pending at its end. A message to the aggregate is then newer than the erase, and stays.
/// </param>
internal sealed record AwaitedMessages(bool HaveArrived)
{
    /// <summary>The message whose handler erases its own aggregate. It is pending, but has arrived.</summary>
    public StoredReminder? InOwnHandler { get; init; }
}
