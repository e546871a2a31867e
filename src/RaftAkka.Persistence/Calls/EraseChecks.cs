using System.Text;
using RaftAkka.Client;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Reminders;

namespace RaftAkka.Persistence.Calls;

/// <summary>
/// Does on the client what <see cref="EraseWithRecipients"/> does atomically on the servers. Used where that
/// command cannot be: below feature level 7, and if the reminders are stored in a separate journal.
/// </summary>
internal sealed class EraseChecks(JournalClient client, byte[] id, EraseOptions options)
{
    private readonly string _text = Encoding.UTF8.GetString(id);
    private long _dropped;

    /// <summary>
    /// Whether reminders may already have been canceled. If so, a failure must not be reported as having
    /// changed nothing.
    /// </summary>
    public bool HasCanceled { get; private set; }

    /// <summary>Cancels a recipient's reminders in another journal, unless a message is pending.</summary>
    public async Task<MessagePending?> ClearOtherJournalAsync(CancellationToken token)
    {
        if (options.Named is not var (journal, name) || journal == client) return null;
        if (await FindIncomingAsync(journal, [name], token).ConfigureAwait(false) is { } pending)
            return pending;

        await CancelAsync(journal, name, one => !MessageKeys.IsMessage(one.Key), token).ConfigureAwait(false);
        return null;
    }

    /// <summary>Sends <see cref="EraseId"/>, unless a message from or to the id is pending.</summary>
    public async Task<JournalReply> EraseAsync(List<string> recipients, CancellationToken token)
    {
        // A restore may have undone the rules that the client has cached as adopted, so adopt them again.
        await client.AdoptRulesAsync(token).ConfigureAwait(false);
        var status = await client.QueryAsync(new ReadOutcomes(id, []), token).ConfigureAwait(false);
        var isRepeated = status is { Highest: 0, Gaps.ErasedAt: > 0 };
        var drops = options.DropsMessages && !isRepeated;
        if (await FindPendingAsync().ConfigureAwait(false) is { } pending) return pending;

        foreach (var recipient in recipients)
            await CancelAsync(client, recipient, IsRemoved, token).ConfigureAwait(false);

        // Check again: before it was canceled, a reminder may have made the id send a message.
        if (HasCanceled && await FindPendingAsync().ConfigureAwait(false) is { } late) return late;

        var reply = await client.ExecuteAsync(new EraseId(id), token).ConfigureAwait(false);
        return _dropped == 0
            ? reply
            : new EraseContinues(reply is EraseContinues { HasRemovedId: true }, _dropped);

        // The servers remove the reminders that the id has scheduled.
        bool IsRemoved(StoredReminder one) =>
            MessageKeys.IsMessage(one.Key) ? drops || IsInHandler(one) : one.Writer != _text;

        async Task<MessagePending?> FindPendingAsync()
        {
            List<string> awaited = drops || isRepeated ? [] : recipients;
            return await FindIncomingAsync(client, awaited, token).ConfigureAwait(false)
                ?? await FindSentAsync(awaited, drops ? recipients : [], status, token).ConfigureAwait(false);
        }
    }

    private bool IsInHandler(StoredReminder message) => options.Handler?.Message is { } handled
        && (handled.Key, handled.Token, handled.Due) == (message.Key, message.Token, message.Due);

    private async Task<MessagePending?> FindIncomingAsync(
        JournalClient journal, List<string> recipients, CancellationToken token)
    {
        foreach (var recipient in recipients)
        {
            var prefix = new StoredReminder(recipient, MessageKeys.Prefix).Name();
            if (await journal.ListRemindersAsync(prefix, count: 2, token)
                .FirstOrDefaultAsync(one => !IsInHandler(one), token).ConfigureAwait(false) is { } message)
                return MessagePending.Of(message, Pauses.None);
        }

        return null;
    }

    // An outgoing message may cause an incoming one, so list both kinds from one consistent read.
    private async Task<MessagePending?> FindSentAsync(
        List<string> awaited, List<string> dropped, DecisionStatus status, CancellationToken token)
    {
        try
        {
            return await client.ListMessagesAsync(id, awaited.FirstOrDefault(), long.MaxValue, token)
                .FirstOrDefaultAsync(one => !IsInHandler(one) && !dropped.Contains(one.Recipient), token)
                .ConfigureAwait(false) is { } message
                ? MessagePending.Of(message, Pauses.None)
                : null;
        }
        catch (NotPermittedException)
        {
            // Only aggregates send messages, so an id that is not an aggregate (revision 0) has none.
            return status.Revision == 0 ? null : throw EraseRefusals.OfLimitedRole(id);
        }
    }

    private async Task CancelAsync(
        JournalClient journal, string recipient, Func<StoredReminder, bool> goes, CancellationToken token)
    {
        var all = journal.ListRemindersAsync(new StoredReminder(recipient, "").Name(), long.MaxValue, token);
        await foreach (var some in all.Where(goes).Chunk(ReminderCalls.CancelsMax).ConfigureAwait(false))
        {
            await journal.CancelRemindersAsync(some, token).ConfigureAwait(false);
            HasCanceled = true;
            _dropped += some.Count(one => MessageKeys.IsMessage(one.Key) && !IsInHandler(one));
        }
    }
}
