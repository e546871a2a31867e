using RaftAkka.Persistence.Formats;

namespace RaftAkka.Persistence.Events;

/// <summary>
/// A step of a delete is done. The next step must use this bound, so that later events are not deleted.
/// </summary>
internal sealed record DeleteContinues(long To) : JournalReply;

/// <summary>The writer's view of the id's events is out of date.</summary>
/// <param name="Highest">The id's highest sequence number.</param>
internal sealed record WriterConflict(long Highest) : JournalRefusal;

/// <summary>An actor or a projection writes to an id that has decisions of an aggregate.</summary>
/// <param name="Id">The persistence id.</param>
/// <param name="Highest">Its highest sequence number.</param>
internal sealed record IdOfAggregate(ReadOnlyMemory<byte> Id, long Highest) : JournalRefusal;

/// <summary>The writer is up to date, and the id has events with the write's command id.</summary>
internal sealed record CommandAlreadyStored : JournalRefusal;

/// <summary>
/// The id's history has changed since the <see cref="ActorCommand.KnownOffset"/>. If all events that the
/// sender knows have survived, it may retry its command with the new offset.
/// </summary>
/// <param name="Survived">The id's highest sequence number that survived.</param>
/// <param name="LastOffset">The journal's last offset now.</param>
internal abstract record HistoryChanged(long Survived, long LastOffset) : JournalRefusal;

/// <summary>The journal was restored or recovered.</summary>
internal sealed record HistoryLost(long Survived, long LastOffset) : HistoryChanged(Survived, LastOffset);

/// <summary>The id was erased.</summary>
internal sealed record HistoryErased(long LastOffset) : HistoryChanged(Survived: 0, LastOffset);

/// <summary>The position that a <see cref="Rewind"/> has reached.</summary>
/// <param name="After">The offset before the last event that it has passed.</param>
/// <param name="Passed">The number of events that it has passed.</param>
/// <param name="IsFinished">False if another query must continue from there.</param>
internal sealed record Rewound(long After, long Passed, bool IsFinished)
{
    public static readonly Rewound ToStart = new(0, 0, IsFinished: true);
}

/// <summary>The answer to <see cref="ReadIdStatus"/>.</summary>
/// <param name="Highest">The id's highest sequence number.</param>
/// <param name="StoredIds">The query's command ids that are stored, each with a length prefix.</param>
/// <param name="Gaps">The journal's gaps, with the id's last erase.</param>
internal sealed record IdStatus(long Highest, ReadOnlyMemory<byte> StoredIds, Gaps Gaps);
