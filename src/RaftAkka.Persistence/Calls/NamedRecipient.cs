namespace RaftAkka.Persistence.Calls;

/// <summary>A recipient that the caller of an erase names as the owner of the id.</summary>
/// <param name="Journal">The journal of the reminders, which may differ from that of the id.</param>
/// <param name="Name">The name of an actor, or <c>TYPE/ID</c>.</param>
internal sealed record NamedRecipient(JournalClient Journal, string Name);
