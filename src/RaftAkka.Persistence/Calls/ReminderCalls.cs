using System.Runtime.CompilerServices;
using RaftAkka.Client;
using RaftAkka.Persistence.Wire;

namespace RaftAkka.Persistence.Calls;

/// <summary>The calls for reminders that applications, the tool and copies share.</summary>
internal static class ReminderCalls
{
    /// <summary>
    /// Lists the reminders whose <see cref="StoredReminder.Name"/> has a prefix, page by page.
    /// </summary>
    public static async IAsyncEnumerable<StoredReminder> ListRemindersAsync(
        this JournalClient client, byte[] prefix, long count,
        [EnumeratorCancellation] CancellationToken token, bool isImport = false)
    {
        for (byte[] after = []; count > 0;)
        {
            var query = new JournalCall(CallKind.ListReminders, prefix)
            {
                From = isImport ? 1 : 0,
                To = count,
                Data = after,
            }.Encode();
            var page =
                StoredReminder.ReadAll((await client.QueryNewAsync(query, token).ConfigureAwait(false)).Span);
            if (page.Count == 0) break;

            foreach (var reminder in page) yield return reminder;
            (after, count) = (page[^1].Name(), count - page.Count);
        }
    }

    /// <summary>
    /// Asks for state that 0.2.0 lacks. No journal has any while such a server is a member.
    /// </summary>
    public static async Task<ReadOnlyMemory<byte>> QueryNewAsync(
        this JournalClient client, byte[] query, CancellationToken token)
    {
        try
        {
            return await client.QueryAsync(query, token).ConfigureAwait(false);
        }
        catch (QueryFailedException e) when (e.Message.Contains("has format 2", StringComparison.Ordinal))
        {
            return default;
        }
    }
}
