namespace RaftAkka.Persistence.Calls;

/// <summary>
/// Thrown when a write is not stored because the journal's events for the persistence id differ from those
/// that the writer has seen. Usually there is a second writer. Akka stops the actor; a restart recovers the
/// journal's events.
/// </summary>
public sealed class WriterConflictException : Exception
{
    internal WriterConflictException(string persistenceId, long known, long highest)
        : this(
            persistenceId, highest,
            $"The journal's highest sequence number of \"{persistenceId}\" is {highest}, and this writer "
            + $"knows {known}, so the write was not stored. " + (highest > known
                ? "Another writer has stored events or a snapshot. Run only one actor for each "
                    + "persistence id."
                : "The id was erased, or the journal was restored or replaced. Start the actor again."))
    {
    }

    private WriterConflictException(string persistenceId, long highest, string message)
        : base(message) => (PersistenceId, HighestSequenceNr) = (persistenceId, highest);

    /// <summary>The id of the write.</summary>
    public string PersistenceId { get; }

    /// <summary>The id's highest sequence number in the journal, or the last that survived a loss.</summary>
    public long HighestSequenceNr { get; }

    internal static WriterConflictException WithAggregate(string id, long highest) => new(
        id, highest,
        $"The persistence id \"{id}\" belongs to an aggregate, which has decided on commands for it, so this "
        + "actor's write was not stored. Give the actor an id outside the aggregate's IdPrefix, or let it "
        + "call the aggregate.");

    internal static WriterConflictException AfterLoss(string persistenceId, long known, long survived) => new(
        persistenceId, survived,
        $"The journal was restored or recovered, and has lost the events of \"{persistenceId}\" after number "
        + $"{survived}. This actor knows them up to {known}, so the journal has stored and deleted nothing "
        + "for it. Restart the actor: it then recovers the journal's events.");

    internal static WriterConflictException AfterDoubtfulLoss(string id, long survived) => new(
        id, survived,
        $"The journal was restored or recovered to a time before this actor of \"{id}\" started, and cannot "
        + "show that it has the events that the actor knows. It has stored and deleted nothing for it. "
        + "Restart the actor: it then recovers the journal's events.");

    internal static WriterConflictException AfterSnapshotAhead(string id, long snapshot, long last) => new(
        id, last,
        $"The journal was restored or recovered with the events of \"{id}\" up to {last}, and this actor has "
        + $"started from snapshot {snapshot}. It has stored and deleted nothing for it. Restart the actor: "
        + "it then recovers the journal's events.");

    internal static WriterConflictException AfterErase(string id, long known) => new(
        id, 0,
        $"The id \"{id}\" was erased. This actor knows its events up to {known}, so the journal has stored "
        + "and deleted nothing for it. Stop the actor, or restart it as a new one.");

    internal static WriterConflictException AfterOtherSnapshot(string id, long snapshot) => new(
        id, snapshot,
        $"Another writer has saved snapshot {snapshot} of \"{id}\" since this actor started, so nothing was "
        + "deleted. Run only one actor for each persistence id.");

    internal static WriterConflictException AfterLostSnapshot(string id, long snapshot, long highest) => new(
        id, highest,
        $"The journal was restored or recovered, and lacks snapshot {snapshot} of \"{id}\". A delete could "
        + "remove the only copy of that state, so nothing was deleted. Save a snapshot first.");
}
