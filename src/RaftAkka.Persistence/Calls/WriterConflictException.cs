namespace RaftAkka.Persistence.Calls;

/// <summary>
/// Another writer has stored events of the same persistence id, so these events were not stored. Akka stops
/// the actor; after a restart it recovers the other writer's events.
/// </summary>
public sealed class WriterConflictException : Exception
{
    internal WriterConflictException(string persistenceId, long known, long highest)
        : base(
            $"Another writer has stored events of \"{persistenceId}\": the journal's highest sequence "
            + $"number is {highest}, and this writer knows {known}. The write was not stored. Run only one "
            + "actor for each persistence id.") =>
        (PersistenceId, HighestSequenceNr) = (persistenceId, highest);

    /// <summary>The id that has two writers.</summary>
    public string PersistenceId { get; }

    /// <summary>The id's highest sequence number in the journal.</summary>
    public long HighestSequenceNr { get; }
}
