using RaftAkka.Client;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Formats;

namespace RaftAkka.Persistence.Calls;

/// <summary>Sends the commands that erase an id. Applications, scripts and the CLI all use this.</summary>
internal static class EraseCalls
{
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(2);
    private static readonly TimeSpan PauseMax = TimeSpan.FromMilliseconds(500);

    /// <returns>The result of the first step; null if there was nothing to erase.</returns>
    /// <exception cref="OutcomeUnknownException">
    /// The erase may have taken effect, in whole or in part.
    /// </exception>
    /// <exception cref="RaftClientException">Any other client error. Nothing was removed.</exception>
    public static async Task<EraseContinues?> EraseAsync(
        this JournalClient client, byte[] id, CancellationToken token, EraseOptions? options = null)
    {
        options ??= new();
        var listed = await EraseRecipients.ReadCatalogAsync(client, id, token).ConfigureAwait(false);
        if (options.Handler?.TryDeferErase(listed is null ? EraseAtOnceAsync : null) == true)
            return new EraseContinues(HasRemovedId: true);

        return await RunAsync(client, id, listed, options with { Handler = null }, token)
            .ConfigureAwait(false);

        // No other message to the id can arrive while its handler runs.
        Task EraseAtOnceAsync() => RunAsync(client, id, listed, options with { Timeout = default }, token);
    }

    /// <summary>
    /// Finishes the pending erasures of all ids. The id is only used to authorize the caller.
    /// </summary>
    public static async Task FinishErasesAsync(this JournalClient client, byte[] id, CancellationToken token)
    {
        var step = new ContinueErasing(id);
        while (await client.ExecuteAsync(step, token).ConfigureAwait(false) is EraseContinues) continue;
    }

    private static async Task<EraseContinues?> RunAsync(
        JournalClient client, byte[] id, List<string>? listed, EraseOptions options, CancellationToken token)
    {
        var (checks, first) = (new EraseChecks(client, id, options), default(EraseContinues));
        try
        {
            first = await RepeatAsync(client, id, listed, checks, options, token).ConfigureAwait(false);
            if (first is not null) await client.FinishErasesAsync(id, token).ConfigureAwait(false);
            return first;
        }
        catch (Exception e) when (e is RaftClientException or OperationCanceledException
            && (first is not null || checks.HasCanceled))
        {
            throw new OutcomeUnknownException(first is null
                ? $"The erase has canceled the id's reminders, and has then failed: {e.Message}"
                : "The id is gone, but queries by tag and of all events may still show some of its events. "
                    + $"Erase it again, or purge. The erase was interrupted: {e.Message}", e);
        }
    }

    private static async Task<EraseContinues?> RepeatAsync(
        JournalClient client, byte[] id, List<string>? listed, EraseChecks checks, EraseOptions options,
        CancellationToken token)
    {
        var start = options.Clock.GetTimestamp();
        var recipients = await FindRecipientsAsync().ConfigureAwait(false);
        for (var pause = FirstPause; ; pause = 2 * pause < PauseMax ? 2 * pause : PauseMax)
        {
            var reply = await TryAsync().ConfigureAwait(false);
            if (reply is ImportUnfinished) throw EraseRefusals.OfImport(id);
            if (reply is not MessagePending pending) return reply as EraseContinues;

            var left = options.Timeout - options.Clock.GetElapsedTime(start);
            if (pending.NeedsOperator || left <= TimeSpan.Zero) throw EraseRefusals.Of(id, pending);

            await options.DelayAsync(pause < left ? pause : left, token).ConfigureAwait(false);
            if (listed is not null) continue;

            // The journal may have adopted feature level 7 during the wait.
            listed = await EraseRecipients.ReadCatalogAsync(client, id, token).ConfigureAwait(false);
            if (listed is not null) recipients = await FindRecipientsAsync().ConfigureAwait(false);
        }

        Task<List<string>> FindRecipientsAsync() =>
            EraseRecipients.FindAsync(client, id, listed, options, token);

        async Task<JournalReply> TryAsync()
        {
            if (await checks.ClearOtherJournalAsync(token).ConfigureAwait(false) is { } pending)
                return pending;
            if (listed is null) return await checks.EraseAsync(recipients, token).ConfigureAwait(false);

            var erase = new EraseWithRecipients(id, recipients)
            {
                DropsMessages = options.DropsMessages,
                IsAggregate = options.Aggregate is not null || listed is not [],
            };
            return await client.ExecuteAsync(erase, token).ConfigureAwait(false);
        }
    }
}
