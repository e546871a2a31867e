using System.Runtime.CompilerServices;
using System.Text;
using RaftAkka.Client;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Reminders;

namespace RaftAkka.Persistence.Calls;

/// <summary>The reminder calls that applications, the CLI, and journal export and import share.</summary>
internal static class ReminderCalls
{
    /// <summary>This many cancellations fit in one command, even with the longest names.</summary>
    public const int CancelsMax = 500;

    /// <summary>Cancels up to <see cref="CancelsMax"/> reminders by their names.</summary>
    public static Task<JournalReply> CancelRemindersAsync(
        this JournalClient client, IEnumerable<StoredReminder> reminders, CancellationToken token)
    {
        var edits = reminders.Select(
            one => new ReminderEdit(ReminderAction.Cancel, new StoredReminder(one.Recipient, one.Key)));
        return client.ExecuteAsync(new ChangeReminders(ReminderEdit.Encode(edits)), token);
    }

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
            var page = await client.QueryAsync(query, token).ConfigureAwait(false);
            if (page.Count == 0) break;

            foreach (var reminder in page) yield return reminder;
            query = query with { After = page[^1].Name(), CountMax = query.CountMax - page.Count };
        }
    }

    /// <summary>
    /// Lists the pending messages that an id has sent, and those that are addressed to a recipient, without
    /// their payloads. Each page is a consistent read. So if a handler concurrently consumes an incoming
    /// message and sends an outgoing one, a single-page listing contains at least one of the two.
    /// </summary>
    /// <exception cref="NotPermittedException">The role is limited.</exception>
    public static async IAsyncEnumerable<StoredReminder> ListMessagesAsync(
        this JournalClient client, byte[] id, string? recipient, long count,
        [EnumeratorCancellation] CancellationToken token)
    {
        var name = Encoding.UTF8.GetBytes(recipient ?? "");
        if (name.Length > JournalLimits.ReminderNameBytesMax) name = [];   // No message can have it.

        var query = new ListMessages(id, name, count);
        while (query.CountMax > 0)
        {
            var page = await client.QueryAsync(query, token).ConfigureAwait(false);
            foreach (var message in page.Messages) yield return message;
            if (page.Next is []) break;

            query = query with { From = page.Next, CountMax = query.CountMax - page.Messages.Count };
        }
    }

    /// <summary>Runs a query about message status, which a 0.8.0 leader does not track.</summary>
    /// <returns>Null if the leader does not support the query, or if an import is unfinished.</returns>
    public static async Task<TAnswer?> QueryIfKnownAsync<TAnswer>(
        this JournalClient client, JournalQuery<TAnswer> query, CancellationToken token)
        where TAnswer : class
    {
        try
        {
            return await client.QueryAsync(query, token).ConfigureAwait(false);
        }
        catch (QueryFailedException e) when (e.IsFinal)
        {
            return null;
        }
    }
}
