using RaftAkka.Client;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Snapshots;

namespace RaftAkka.Persistence.Calls;

/// <summary>
/// Guards an actor that recovered from a snapshot although its id has no events, because its first writes
/// were rejected. Below feature level 7, erasing such an id leaves no new marker, and frees the snapshot's
/// sequence numbers for reuse. So a write must fail if the id has an event up to the snapshot's number,
/// because the actor's state would not include that event.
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
        // With Known = 0, the servers check for such an event atomically with the write. But after an earlier
        // erasure or data loss, Known must be the snapshot's number, so that they reject the write if that
        // snapshot is gone. Then only FindConflictAsync checks, and it misses an erasure after its read.
        var gaps = await BeforeWriteAsync(journal.GapsAsync(token, id)).ConfigureAwait(false);
        if (gaps is { ErasedAt: 0, All: [] })
        {
            var reply = await actor.ExecuteAsync(write with { Known = 0 }, token).ConfigureAwait(false);

            // A conflict does not prove that an event exists: rejecting another writer also raises the id's
            // sequence number. From then on, an erasure leaves a marker.
            if (reply is not WriterConflict) return reply;
        }

        return await BeforeWriteAsync(FindConflictAsync(token)).ConfigureAwait(false)
            ?? await actor.ExecuteAsync(write, token).ConfigureAwait(false);
    }

    /// <summary>Sends the final command that stores a new snapshot of the actor.</summary>
    public Task<JournalReply> SaveAsync(StoreSnapshot store, CancellationToken token) =>
        actor.ExecuteAsync(new StoreSnapshotAhead(store, known: 0), token);

    // Returns null if the id has had no event up to the snapshot's number.
    private async Task<WriterConflict?> FindConflictAsync(CancellationToken token)
    {
        var page = await journal.QueryAsync(new ReadPage(Source.Id, id, 0, number), token)
            .ConfigureAwait(false);
        return page.DeletedTo > 0 || page.LastPosition() is not null ? new WriterConflict(page.Head) : null;
    }

    // Reports a failed read as "not applied", or callers would treat the write's outcome as unknown.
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
