namespace RaftAkka.Persistence.Calls;

/// <summary>The journal in the moment in which an actor has loaded its snapshot.</summary>
/// <param name="Journal">The journal that has the snapshot.</param>
/// <param name="Offset">Its last offset.</param>
/// <param name="Highest">The id's highest sequence number; null if the answer came without it.</param>
internal sealed record JournalAtLoad(JournalClient Journal, long Offset, long? Highest);
