using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Snapshots;
using RaftAkka.Persistence.Storage;
using RaftAkka.Persistence.Wire;

namespace RaftAkka.Cluster.Aggregates.Storing;

/// <summary>
/// Answers the reads of one load from the local replica. Once the replica cannot answer, all further reads go
/// to the leader, so the reads are monotonic.
/// </summary>
internal sealed class ReplicaReader(
    ReplicaViews views, long epoch, JournalClient leader, HistoryStart start, bool isConfirmed)
{
    public DecisionStatus Status { get; } = start.Status;

    /// <summary>
    /// The newest snapshot, from the same view as <c>Status</c>; null after <see cref="DropNewest"/>.
    /// </summary>
    public FoundSnapshot? Newest { get; private set; } = start.Newest;

    /// <summary>Whether a read round that started during the load succeeded before the first read.</summary>
    public bool IsConfirmed => isConfirmed;

    /// <summary>False while all that the load has seen is from one view.</summary>
    public bool HasReadAgain { get; private set; }

    public bool HasAskedLeader { get; private set; }

    public void DropNewest() => Newest = null;

    public Task<TAnswer> QueryAsync<TAnswer>(JournalQuery<TAnswer> query)
    {
        HasReadAgain = true;
        if (!HasAskedLeader && views.TryAnswer(epoch, query) is { } answer)
            return Task.FromResult(AnswerCodec.Decode(query, answer));

        HasAskedLeader = true;
        return leader.QueryAsync(query, default);
    }
}
