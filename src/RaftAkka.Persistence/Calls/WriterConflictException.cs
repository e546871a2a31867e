namespace RaftAkka.Persistence.Calls;

/// <summary>
/// The journal's events of a persistence id are not those that this writer knows, so its write was not
/// stored. Usually there is a second writer. Akka stops the actor; a restart recovers the journal's events.
/// </summary>
public sealed class WriterConflictException : Exception
{
    internal WriterConflictException(string persistenceId, long known, long highest)
        : base(
            $"The journal's highest sequence number of \"{persistenceId}\" is {highest}, and this writer "
            + $"knows {known}, so the write was not stored. " + (highest > known
                ? "Another writer has stored events. Run only one actor for each persistence id."
                : "The id was erased, or the journal was restored or replaced. Start the actor again.")) =>
        (PersistenceId, HighestSequenceNr) = (persistenceId, highest);

    /// <summary>The id of the write.</summary>
    public string PersistenceId { get; }

    /// <summary>The id's highest sequence number in the journal.</summary>
    public long HighestSequenceNr { get; }
}
