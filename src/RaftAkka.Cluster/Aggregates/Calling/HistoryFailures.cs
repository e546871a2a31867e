using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Persistence.Decisions;

namespace RaftAkka.Cluster.Aggregates.Calling;

/// <summary>The failures that the reads of a history and the queries at a version share.</summary>
internal static class HistoryFailures
{
    public static readonly Failed Replaced = new(
        AggregateFailure.HistoryReplaced,
        "The aggregate was erased during the call, or the journal was restored or recovered. Drop what "
        + "you have read, and begin again.");

    /// <returns>Null if the aggregate's history has that version.</returns>
    public static Failed? OfVersion(long version, long highest, Numbering numbering)
    {
        if (numbering.Skips(version))
            return new(
                AggregateFailure.HistoryReplaced,
                $"It names version {version}, which the aggregate's history does not have since an erase, a "
                + "restore or a recovery. Drop what you have read, and begin again at version 0.");

        return version >= 0 && version <= highest ? null : new(
            AggregateFailure.Invalid,
            $"It names version {version}, but the aggregate's versions go from 0 to {highest}.");
    }

    public static Failed OfDeleted(long deletedTo, string cure) => new(
        AggregateFailure.EventsDeleted,
        $"It needs deleted events: the aggregate has none up to version {deletedTo}. {cure}");
}
