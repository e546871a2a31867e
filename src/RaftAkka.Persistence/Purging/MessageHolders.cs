using System.Diagnostics;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Reminders;

namespace RaftAkka.Persistence.Purging;

/// <summary>
/// Lists the pending messages from and to erased ids. They outlive the erase, so no purge can remove their
/// bytes before they have been delivered or dropped.
/// </summary>
internal static class MessageHolders
{
    private const int NamedMax = 10;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    /// <param name="journal">A journal with feature level 7.</param>
    /// <param name="patience">How long to wait for messages that are still being delivered.</param>
    /// <param name="token">Ends the wait.</param>
    /// <returns>
    /// A line for each of the first messages that remain, with the commands that resolve it.
    /// </returns>
    public static async Task<List<string>> ExplainAsync(
        JournalClient journal, TimeSpan patience, CancellationToken token)
    {
        var query = new ListMessagesOfErased(From: default);
        var (lines, waited) = (new List<string>(), Stopwatch.StartNew());
        do
        {
            var page = await journal.QueryAsync(query, token).ConfigureAwait(false);
            foreach (var message in page.Messages)
            {
                if (await FindStayingAsync(message).ConfigureAwait(false) is not { } staying) continue;
                if (lines.Count == NamedMax)
                    return [.. lines, $"There are more such messages. `{MessageAdvice.List("")}` lists all."];

                lines.Add(Explain(staying));
            }

            query = query with { From = page.Next };
        }
        while (!query.From.IsEmpty);

        return lines;

        async Task<StoredReminder?> FindStayingAsync(StoredReminder message)
        {
            while (true)
            {
                var rest = await journal.QueryAsync(query with { From = message.Name() }, token)
                    .ConfigureAwait(false);
                if (rest.Messages is not [var now, ..]
                    || (now.Recipient, now.Key) != (message.Recipient, message.Key))
                    return null;
                if (now.Status is { IsParked: true } || waited.Elapsed >= patience) return now;

                await Task.Delay(Pause, token).ConfigureAwait(false);
            }
        }
    }

    private static string Explain(StoredReminder message) =>
        $"A {(message.Status is { IsParked: true } ? "parked" : "pending")} message is from or to an erased "
        + $"id. `{MessageAdvice.Command("messages retry", message)}` runs it, unless its class is paused. "
        + "If its recipient is erased, that may store data under that id again. "
        + $"`{MessageAdvice.Command("messages drop", message)}` removes it, which loses its effect for good.";
}
