using System.Runtime.CompilerServices;
using RaftAkka.Client;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Settings;

namespace RaftAkka.Persistence.Queries;

/// <summary>
/// Lists, retries, parks, drops and pauses the pending messages of a journal, wherever they run. Each call
/// is safe to repeat, and none stops a handler that has begun. All methods throw a
/// <see cref="RaftClientException"/> if no majority answers, or if the call is not permitted.
/// </summary>
public sealed class MessageClient
{
    // This many edits fit in one command, even with the longest names.
    private const int BatchMax = 500;

    // Limits a batch by its payloads, because the servers rewrite each message with its payload.
    private const int BatchBytesMax = 256 * 1024;

    private readonly Func<JournalClient> _journal;

    internal MessageClient(Func<JournalClient> journal) => _journal = journal;

    /// <summary>
    /// Lists the pending messages, and the reminders that have had an attempt or are parked, by recipient and
    /// key. A filter for failing or parked messages uses an index, and does not read the others.
    /// </summary>
    public IAsyncEnumerable<MessageInfo> ListAsync(
        MessageFilter? filter = null, CancellationToken cancellationToken = default)
    {
        var (@class, recipient, state) = (filter?.Class, filter?.Recipient, filter?.State);
        var prefix = recipient is null ? NameOf(@class ?? "") : [.. NameOf(recipient), 0xFF];
        var stored = state is MessageState.Failing or MessageState.Parked
            ? ListTroubledAsync(prefix, cancellationToken)
            : _journal().ListRemindersAsync(prefix, long.MaxValue, cancellationToken);
        return stored
            .Where(one => MessageKeys.IsMessage(one.Key) || one.Attempts > 0 || one.Status is not null)
            .Where(one => @class is null || one.Queue.TrimEnd('/') == @class)
            .Select(one => new MessageInfo(one))
            .Where(one => state is null || one.State == state);
    }

    /// <summary>
    /// Delivers a message now, even if it is parked, and resets its failure count to 0. It still waits for
    /// its sender's earlier messages, for its type's pacing limit, and for the end of a pause.
    /// </summary>
    /// <returns>False if no such message is pending.</returns>
    public async Task<bool> RetryAsync(
        string recipient, string key, CancellationToken cancellationToken = default) =>
        await ChangeAsync(MessageAction.Retry, recipient, key, cancellationToken).ConfigureAwait(false)
            is not null;

    /// <summary>
    /// Retries all messages that match a filter. If the filter has no state, it retries the failing ones.
    /// </summary>
    /// <returns>The number of retried messages.</returns>
    public async Task<long> RetryAllAsync(
        MessageFilter? filter = null, CancellationToken cancellationToken = default)
    {
        filter = (filter ?? new()) with { State = filter?.State ?? MessageState.Failing };
        var (count, some, bytes) = (0L, new List<MessageInfo>(), 0);
        await foreach (var message in ListAsync(filter, cancellationToken).ConfigureAwait(false))
        {
            some.Add(message);
            bytes += message.Stored.Message.Length;
            if (some.Count < BatchMax && bytes < BatchBytesMax) continue;

            count += await SendAsync(MessageAction.Retry, some, cancellationToken).ConfigureAwait(false);
            (some, bytes) = ([], 0);
        }

        if (some is not [])
            count += await SendAsync(MessageAction.Retry, some, cancellationToken).ConfigureAwait(false);
        return count;
    }

    /// <summary>
    /// Stops delivering a message until it is retried, but keeps it. Its sender's later messages to that
    /// recipient wait behind it.
    /// </summary>
    /// <returns>False if no such message is pending.</returns>
    public async Task<bool> ParkAsync(
        string recipient, string key, CancellationToken cancellationToken = default) =>
        await ChangeAsync(MessageAction.Park, recipient, key, cancellationToken).ConfigureAwait(false)
            is not null;

    /// <summary>
    /// Removes a message permanently, without handling it. Its sender's next message runs now.
    /// </summary>
    /// <returns>The removed message; null if no such message is pending.</returns>
    public Task<MessageInfo?> DropAsync(
        string recipient, string key, CancellationToken cancellationToken = default) =>
        ChangeAsync(MessageAction.Drop, recipient, key, cancellationToken);

    /// <summary>Stops the delivery of messages and reminders. Commands, queries and views continue.</summary>
    /// <param name="className">
    /// The recipient type, such as <c>order</c>; null for all deliveries and all projections.
    /// </param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <exception cref="KeyNotFoundException">The journal knows no such class.</exception>
    public Task PauseAsync(string? className = null, CancellationToken cancellationToken = default) =>
        SetPausedAsync(className, isPaused: true, cancellationToken);

    /// <summary>Ends the pause that was started with the same argument. Other pauses remain.</summary>
    /// <exception cref="KeyNotFoundException">The journal knows no such class.</exception>
    public Task ResumeAsync(string? className = null, CancellationToken cancellationToken = default) =>
        SetPausedAsync(className, isPaused: false, cancellationToken);

    /// <summary>Reads the pauses and the counts of each class, with one cheap query.</summary>
    public async Task<DeliveryStatus> GetStatusAsync(CancellationToken cancellationToken = default)
    {
        var (pauses, queues) =
            await _journal().QueryIfKnownAsync(new ReadDeliveries(), cancellationToken).ConfigureAwait(false)
            ?? new(Pauses.None, []);
        var classes = queues.Concat(pauses.Classes.Select(name => new QueueCounts(name, 0, 0, 0)))
            .GroupBy(counts => counts.Queue.TrimEnd('/')).Where(same => same.Key is not "")
            .Select(same => new ClassDelivery(
                same.Key, pauses.Classes.Contains(same.Key), same.Sum(one => one.Failing),
                same.Sum(one => one.Parked), same.Sum(one => one.Paced)));
        return new(pauses.IsAll, [.. classes.OrderBy(one => one.Class, StringComparer.Ordinal)]);
    }

    private static byte[] NameOf(string text) =>
        Packer.Name(text, "name", JournalLimits.ReminderNameBytesMax);

    private static CommandNotAppliedException Unfinished() => new(
        "The journal has an unfinished import, so nothing was changed. Run the import again to finish it.");

    private async IAsyncEnumerable<StoredReminder> ListTroubledAsync(
        byte[] prefix, [EnumeratorCancellation] CancellationToken token)
    {
        for (var query = new ListTroubled(prefix);
            await _journal().QueryIfKnownAsync(query, token).ConfigureAwait(false) is [.., var last] page;
            query = query with { After = last.Name() })
            foreach (var message in page) yield return message;
    }

    private async Task<MessageInfo?> ChangeAsync(
        MessageAction action, string recipient, string key, CancellationToken token)
    {
        ArgumentNullException.ThrowIfNull(recipient);
        ArgumentNullException.ThrowIfNull(key);
        byte[] name = [.. NameOf(recipient), 0xFF, .. NameOf(key)];
        var found = await _journal().QueryAsync(new ListReminders(name, 1), token).ConfigureAwait(false);
        if (found is not [var stored] || stored.Key != key) return null;

        var message = new MessageInfo(stored);
        return await SendAsync(action, [message], token).ConfigureAwait(false) > 0 ? message : null;
    }

    // An operator's action sets no time, so the clock of the operator's machine does not matter.
    private async Task<long> SendAsync(
        MessageAction action, List<MessageInfo> messages, CancellationToken token)
    {
        var edits = MessageEdit.Encode(messages.Select(one => new MessageEdit(action, one.Stored)));
        var reply = await _journal().ExecuteAsync(new ChangeMessages(edits, NodeTime: 0), token)
            .ConfigureAwait(false);
        return (reply as RemindersChanged)?.Found ?? throw Unfinished();
    }

    private async Task SetPausedAsync(string? className, bool isPaused, CancellationToken token)
    {
        if (className is not null) ArgumentException.ThrowIfNullOrEmpty(className);
        var command = new PauseDeliveries(NameOf(className ?? ""), isPaused);
        var reply = await _journal().ExecuteAsync(command, token).ConfigureAwait(false);
        if (reply is UnknownRecipient)
            throw new KeyNotFoundException(
                $"No instance has had a class '{MessageText.Line(className!)}' that gets messages, so "
                + "nothing was changed. Use the part of a recipient before its slash, such as 'order'.");
        if (reply is not Done) throw Unfinished();
    }
}
