using RaftAkka.Client;
using RaftAkka.Persistence.Erasing;

namespace RaftAkka.Persistence.Calls;

/// <summary>Sends the steps of an erase.</summary>
internal static class EraseCalls
{
    /// <returns>The result of the first step; null if there was nothing to erase.</returns>
    public static async Task<EraseContinues?> EraseAsync(
        this JournalClient client, byte[] id, CancellationToken token, ErasedReminders? reminders = null)
    {
        // The client may remember rules that a restore has taken back, so an erase always asks.
        await client.AdoptRulesAsync(token).ConfigureAwait(false);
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
}
