using System.Runtime.CompilerServices;
using System.Text;
using RaftAkka.Client;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Projections;

namespace RaftAkka.Persistence.Calls;

/// <summary>Sends the steps of an erase.</summary>
internal static class EraseCalls
{
    /// <returns>The result of the first step; null if there was nothing to erase.</returns>
    public static async Task<EraseContinues?> EraseAsync(
        this JournalClient client, byte[] id, CancellationToken token, ErasedReminders? reminders = null)
    {
        // The client may remember rules that a restore has taken back, so an erase always asks.
        if (!await client.AdoptRulesAsync(token).ConfigureAwait(false))
            await RequireNoTotalAsync(client, id, token).ConfigureAwait(false);
        await (reminders ?? new ErasedReminders(client, id)).CancelAsync(token).ConfigureAwait(false);
        var reply = await client.ExecuteAsync(new EraseId(id), token).ConfigureAwait(false);
        if (reply is not EraseContinues first) return null;

        try
        {
            await client.FinishErasesAsync(id, token).ConfigureAwait(false);
            return first;
        }
        catch (Exception e) when (e is RaftClientException or OperationCanceledException)
        {
            throw new OutcomeUnknownException(
                "The id is gone, but queries by tag and of all events may still show some of its events. "
                + $"Erase it again, or purge. The erase was interrupted: {e.Message}", e);
        }
    }

    /// <summary>Finishes the erases of all ids. The id only shows the caller's permission.</summary>
    public static async Task FinishErasesAsync(this JournalClient client, byte[] id, CancellationToken token)
    {
        var step = new ContinueErasing(id);
        while (await client.ExecuteAsync(step, token).ConfigureAwait(false) is EraseContinues) continue;
    }

    /// <summary>
    /// Names the projections with a failure whose event no longer exists. The old rules keep its text.
    /// </summary>
    public static async Task<List<string>> FindFailuresOfDeletedEventsAsync(
        this JournalClient client, CancellationToken token)
    {
        var names = new List<string>();
        await foreach (var (name, value) in ProjectionsAsync(client, token).ConfigureAwait(false))
        {
            foreach (var offset in ProjectionRecord.Decode(value).FailedOffsets())
            {
                var failed = await client.ReadAsync(Source.All, [], offset - 1, offset, token)
                    .ConfigureAwait(false);
                if (!failed.Items.IsEmpty) continue;

                names.Add(Encoding.UTF8.GetString(name));
                break;
            }
        }

        return names;
    }

    // The old rules would leave such a total behind, and no purge would notice it.
    private static async Task RequireNoTotalAsync(JournalClient client, byte[] id, CancellationToken token)
    {
        try
        {
            await foreach (var (name, _) in ProjectionsAsync(client, token).ConfigureAwait(false))
            {
                var first = await client.QueryAsync(
                    new ListTotals(name, id, CountMax: 1), token).ConfigureAwait(false);
                if (first.ReadPairs() is [var total] && total.Key.SequenceEqual(id))
                    throw new CommandNotAppliedException(
                        $"Nothing was erased: the projection '{Encoding.UTF8.GetString(name)}' has a total "
                        + "with this id as its key, and removing that needs 0.4.0 on every server. Start or "
                        + "upgrade the other servers, and erase again.");
            }
        }
        catch (NotPermittedException)
        {
            return;   // A role that is limited to some ids sees no projection.
        }
    }

    private static async IAsyncEnumerable<(byte[] Name, byte[] Record)> ProjectionsAsync(
        JournalClient client, [EnumeratorCancellation] CancellationToken token)
    {
        for (var query = new ListProjections(); ;)
        {
            var page = await client.QueryNewAsync(query, new PairPage(default), token).ConfigureAwait(false);
            var pairs = page.ReadPairs();
            if (pairs.Count == 0) break;

            foreach (var pair in pairs) yield return pair;
            byte[] afterLast = [.. pairs[^1].Key, 0];
            query = query with { From = afterLast };
        }
    }
}
