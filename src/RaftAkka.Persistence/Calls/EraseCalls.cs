using RaftAkka.Client;
using RaftAkka.Persistence.Wire;

namespace RaftAkka.Persistence.Calls;

/// <summary>Sends the steps of an erase.</summary>
internal static class EraseCalls
{
    /// <returns>The result of the first step: see <see cref="Storage.Erasures.Erase"/>.</returns>
    public static async Task<Result> EraseAsync(this JournalClient client, byte[] id, CancellationToken token)
    {
        var first = await client.ExecuteAsync(new JournalCall(CallKind.Erase, id).Encode(), token)
            .ConfigureAwait(false);
        try
        {
            if (first.Status == Status.More) await client.FinishErasesAsync(id, token).ConfigureAwait(false);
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
        var step = new JournalCall(CallKind.Erase, id) { From = 1 }.Encode();
        while ((await client.ExecuteAsync(step, token).ConfigureAwait(false)).Status == Status.More) continue;
    }
}
