using System.Runtime.CompilerServices;
using RaftAkka.Persistence.Reminders;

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
}
