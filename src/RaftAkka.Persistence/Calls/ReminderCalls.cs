using System.Runtime.CompilerServices;
using RaftAkka.Client;
using RaftAkka.Persistence.Reminders;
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
        var query = new ListReminders(prefix, count) { IsOfImport = isImport };
        while (query.CountMax > 0)
        {
            var page = await client.QueryNewAsync(query, [], token).ConfigureAwait(false);
            if (page.Count == 0) break;

            foreach (var reminder in page) yield return reminder;
            query = query with { After = page[^1].Name(), CountMax = query.CountMax - page.Count };
        }
    }

    /// <returns>The answer to <see cref="FindOldestReminder"/>; null from a server of 0.3.0.</returns>
    public static async Task<List<StoredReminder>?> FindOldestReminderAsync(
        this JournalClient client, byte[] prefix, long before, CancellationToken token)
    {
        try
        {
            return await client.QueryAsync(new FindOldestReminder(prefix, before), token)
                .ConfigureAwait(false);
        }
        catch (QueryFailedException e) when (OldServers.DoNotKnow(e))
        {
            return null;
        }
        catch (NotPermittedException) when (prefix is not [])
        {
            return null;   // Such a server cannot see that the query stays within the keys of the role.
        }
    }
}
