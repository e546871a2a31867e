using System.Text;
using RaftAkka.Client;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Persistence.Wire;

namespace RaftAkka.Persistence.Calls;

/// <summary>Finds the recipient names whose messages and reminders an id's erasure must handle.</summary>
internal static class EraseRecipients
{
    /// <returns>The recipients of the aggregate that owns the id; null before feature level 7.</returns>
    public static async Task<List<string>?> ReadCatalogAsync(
        JournalClient client, byte[] id, CancellationToken token)
    {
        try
        {
            return await client.QueryAsync(new FindRecipients(id), token).ConfigureAwait(false);
        }
        catch (QueryFailedException e)
            when (e.Message.Contains(RequestFrame.UnknownFormat, StringComparison.Ordinal))
        {
            return null;   // The leader runs 0.8.0.
        }
        catch (NotPermittedException)
        {
            // A leader of 0.8.0 does not know the query, and so denies it to every limited role. If the role
            // has no permission for the id, the next call fails too.
            return null;
        }
    }

    /// <exception cref="CommandNotAppliedException">The caller must specify the recipient.</exception>
    public static async Task<List<string>> FindAsync(
        JournalClient client, byte[] id, List<string>? listed, EraseOptions options, CancellationToken token)
    {
        // Add the locally registered aggregate too: an application with a limited role has no catalog entry.
        List<string> all = [.. listed ?? []];
        if (options.Aggregate is { } own) all.Add(own);
        if (all is [])
        {
            var text = Encoding.UTF8.GetString(id);
            var status = await client.QueryAsync(new ReadOutcomes(id, []), token).ConfigureAwait(false);
            var exists = status.Highest > 0 || status.Revision > 0 || status.HasOnlySnapshots;
            if (status.Revision > 0 && options.Named is null) throw EraseRefusals.OfUnknownClass(id);
            if (exists && options.Named is null)
                foreach (var entity in EntityRecipient.CandidatesFor(text))
                    await RequireNoRemindersAsync(client, id, $"{entity}", token).ConfigureAwait(false);

            // If the id has never existed, it may be a typo, so an actor with that name must keep its
            // reminders.
            if (exists || status.Gaps.ErasedAt > 0) all.Add(text);
        }

        if (options.Named is { } named && named.Journal == client) all.Add(named.Name);
        return [.. all.Distinct().Where(IsShortEnough)];
    }

    private static bool IsShortEnough(string recipient) =>
        Encoding.UTF8.GetByteCount(recipient) <= JournalLimits.ReminderNameBytesMax;

    // Reminders that the id itself has scheduled do not count: the erase removes them, whatever their
    // recipient.
    private static async Task RequireNoRemindersAsync(
        JournalClient client, byte[] id, string entity, CancellationToken token)
    {
        if (!IsShortEnough(entity)) return;

        var text = Encoding.UTF8.GetString(id);
        var all = client.ListRemindersAsync(new StoredReminder(entity, Key: "").Name(), long.MaxValue, token);
        try
        {
            if (await all.AnyAsync(one => one.Sender != text, token).ConfigureAwait(false))
                throw EraseRefusals.OfUnnamedRecipient(id, entity);
        }
        catch (NotPermittedException)
        {
            // Skip the check: a role that may not list these reminders may still erase its own ids.
        }
    }
}
