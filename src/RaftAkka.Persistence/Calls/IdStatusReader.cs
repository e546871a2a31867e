using RaftAkka.Client;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;

namespace RaftAkka.Persistence.Calls;

/// <summary>
/// Reads an <see cref="IdStatus"/> with one query, or with two from servers up to 0.5.0. Thread-safe.
/// </summary>
internal sealed class IdStatusReader(JournalClient journal)
{
    // After an old server's refusal, so many reads skip the new query. Reads with command ids never do,
    // because only a fresh refusal shows that the journal has none.
    private const int SkipsAfterRefusal = 1000;

    private int _skips;

    public async Task<IdStatus> ReadAsync(byte[] name, byte[] commandIds, CancellationToken token)
    {
        if (commandIds.Length > 0 || !TrySkip())
        {
            try
            {
                return await journal.QueryAsync(new ReadIdStatus(name, commandIds), token)
                    .ConfigureAwait(false);
            }
            catch (RaftClientException e) when (MayBeOfOldServer(e))
            {
                Volatile.Write(ref _skips, SkipsAfterRefusal);
            }
        }

        // The gaps come last, so they show each erase and loss that the number may stem from.
        var page = await journal.QueryAsync(new ReadPage(Source.Id, name, After: 0, To: 0), token)
            .ConfigureAwait(false);
        var gaps = await journal.GapsAsync(token, name).ConfigureAwait(false);
        return new IdStatus(page.Head, StoredIds: default, gaps);
    }

    // An old server cannot see that the query stays within the ids of the client's role. If the role really
    // lacks the id, the old queries fail too.
    private static bool MayBeOfOldServer(RaftClientException failure) =>
        failure is NotPermittedException
        || (failure is QueryFailedException failed && OldServers.DoNotKnow(failed));

    private bool TrySkip() => Volatile.Read(ref _skips) > 0 && Interlocked.Decrement(ref _skips) >= 0;
}
