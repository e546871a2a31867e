using RaftAkka.Client;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Snapshots;

namespace RaftAkka.Persistence.Calls;

/// <summary>
/// Guards an actor that has recovered from the snapshot of an id without events, whose first writes were
/// rejected. Before feature level 7, the erase of such an id leaves no new mark, and frees the snapshot's
/// numbers. So the id must have no event up to that number: the actor's state would lack it.
/// </summary>
/// <param name="journal">The journal that had the snapshot.</param>
/// <param name="actor">The actor's history.</param>
/// <param name="id">Its persistence id.</param>
/// <param name="number">The snapshot's sequence number.</param>
internal sealed class LoneSnapshot(JournalClient journal, ActorHistory actor, byte[] id, long number)
{
    /// <summary>Sends a write of the actor.</summary>
    public async Task<JournalReply> WriteAsync(WriteEvents write, CancellationToken token)
    {
        // With a Known of 0, the servers apply the rule in one step with the write. After an earlier erase or
        // a loss, they need the snapshot's number as Known, to refuse the write if that snapshot is gone.
        // In that case only the read below applies the rule, and cannot see an erase that follows it.
        var gaps = await BeforeWriteAsync(journal.GapsAsync(token, id)).ConfigureAwait(false);
        if (gaps is { ErasedAt: 0, All: [] })
        {
            var reply = await actor.ExecuteAsync(write with { Known = 0 }, token).ConfigureAwait(false);

            // A conflict may have no event behind it: the refusal of another writer also raises the id's
            // number. From then on, an erase leaves a mark.
            if (reply is not WriterConflict) return reply;
        }

        return await BeforeWriteAsync(FindConflictAsync(token)).ConfigureAwait(false)
            ?? await actor.ExecuteAsync(write, token).ConfigureAwait(false);
    }

    /// <summary>Sends the last step of a new snapshot of the actor.</summary>
    public Task<JournalReply> SaveAsync(StoreSnapshot store, CancellationToken token) =>
        actor.ExecuteAsync(new StoreSnapshotAhead(store, known: 0), token);

    // Returns null if the id has had no event up to the snapshot's number.
    private async Task<WriterConflict?> FindConflictAsync(CancellationToken token)
    {
        var page = await journal.QueryAsync(new ReadPage(Source.Id, id, 0, number), token)
            .ConfigureAwait(false);
        return page.DeletedTo > 0 || page.LastPosition() is not null ? new WriterConflict(page.Head) : null;
    }

    // Callers would take the failure of a read for an unknown outcome of the write.
    private static async Task<TAnswer> BeforeWriteAsync<TAnswer>(Task<TAnswer> read)
    {
        try
        {
            return await read.ConfigureAwait(false);
        }
        catch (QueryFailedException e)
        {
            var message = $"The write was not stored, because a read before it has failed: {e.Message}";
            throw new CommandNotAppliedException(message, e) { Kind = e.Kind };
        }
    }
}
