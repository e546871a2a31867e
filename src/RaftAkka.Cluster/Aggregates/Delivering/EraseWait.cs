using System.Runtime.CompilerServices;
using System.Text;
using RaftAkka.Client;
using RaftAkka.Cluster.Aggregates.Deciding;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Settings;

namespace RaftAkka.Cluster.Aggregates.Delivering;

/// <summary>
/// Lets the pending messages from and to one aggregate arrive, before an erase would drop them. It changes
/// nothing in the journal.
/// </summary>
/// <param name="id">The aggregate's id.</param>
/// <param name="services">Those of its class at this instance.</param>
/// <param name="store">Has the clock for all waits, which a test does not stop.</param>
/// <param name="deliveryOf">Finds this instance's delivery for a queue, or returns null.</param>
internal sealed class EraseWait(
    string id, EngineServices services, ReminderStore store, Func<string, ClaimLoop?> deliveryOf)
    : IEraseWait
{
    /// <summary>
    /// A failing message is awaited for this long, which covers its first retry with the default back-off.
    /// </summary>
    public static readonly TimeSpan FailingTimeout = TimeSpan.FromSeconds(7);

    // Most messages arrive within milliseconds. Only after this time are all of them listed and examined.
    private static readonly TimeSpan ExamineInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(2);
    private static readonly TimeSpan PauseMax = TimeSpan.FromMilliseconds(200);

    private const int QuestionsAtOnce = 64;

    // The time is over when the remaining messages are counted, so that must not take long.
    private const int CountedMax = 1_000;

    private readonly byte[] _name = Encoding.UTF8.GetBytes(services.Type.PersistenceIdOf(id));
    private readonly string _recipient = services.Type.RecipientOf(id).ToString();
    private readonly TimeSpan _start = services.Scheduler.Now;

    /// <summary>A mere client cannot tell a slow message from a failing one, so it waits for both.</summary>
    public bool IsOfClient { get; init; }

    // Null unless a handler has called the erase.
    private readonly HandlerRun? _caller = HandlerRun.FindCurrent(services.Instance);

    // When each message was first seen as the oldest from its sender to its recipient. Null before the first
    // look.
    private Dictionary<(long Token, long Due), TimeSpan>? _oldestSince;

    public StoredReminder? InHandler => (_caller?.Work as PendingMessage)?.Stored;

    private TimeSpan Elapsed => services.Scheduler.Now - _start;

    // A handler that calls the erase needs time for the rest of its work.
    private bool IsOver =>
        Elapsed >= services.Type.Options.CallTimeout || _caller?.HasUsedHalfItsTime == true;

    public async Task<bool> RunAsync(bool hasCanceled, CancellationToken token)
    {
        var haveArrived = false;
        try
        {
            haveArrived = _caller?.Recipient != _recipient && await WaitAsync(token).ConfigureAwait(false);
            if (!haveArrived && services.Type.Options.FailEraseIfMessagesPending)
                await RequireNoneAsync(hasCanceled, token).ConfigureAwait(false);
        }
        catch (MessagesUnlistedException)
        {
            // The erase meets the same refusal, and warns of it.
        }

        if (InHandler?.Writer == services.Type.PersistenceIdOf(id) && _caller!.Recipient != _recipient)
            _caller.OnSenderErased();
        return haveArrived;
    }

    private static (long Token, long Due) IdOf(StoredReminder message) => (message.Token, message.Due);

    private static bool IsSameSender(StoredReminder one, StoredReminder other) =>
        one.Recipient == other.Recipient && MessageKeys.PrefixOf(one.Key) == MessageKeys.PrefixOf(other.Key);

    private IAsyncEnumerable<StoredReminder> ListAsync(int count, CancellationToken token) =>
        services.Journal.ListMessagesAsync(_name, _recipient, count + 1L, token)
            .Where(message => InHandler is null || IdOf(message) != IdOf(InHandler)).Take(count);

    // Returns whether all have arrived.
    private async Task<bool> WaitAsync(CancellationToken token)
    {
        var (pause, nextExamination) = (FirstPause, Elapsed + ExamineInterval);
        while (await ListAsync(count: 1, token).AnyAsync(token).ConfigureAwait(false))
        {
            if (IsOver) return false;
            if (Elapsed >= nextExamination)
            {
                if (await AreAllStuckAsync(token).ConfigureAwait(false)) return false;
                nextExamination = Elapsed + ExamineInterval;
            }

            var left = services.Type.Options.CallTimeout - Elapsed;
            if (left > TimeSpan.Zero)
                await store.DelayAsync(pause < left ? pause : left, token).ConfigureAwait(false);
            pause = 2 * pause < PauseMax ? 2 * pause : PauseMax;
        }

        return true;
    }

    private async Task<bool> AreAllStuckAsync(CancellationToken token)
    {
        var oldest = new List<StoredReminder>();
        var since = new Dictionary<(long Token, long Due), TimeSpan>();
        await foreach (var (first, last) in ListSendersAsync(token).ConfigureAwait(false))
        {
            if (IsOver) return false;

            oldest.Add(first);
            since[IdOf(first)] = _oldestSince?.GetValueOrDefault(IdOf(first), Elapsed) ?? TimeSpan.Zero;
            if (_oldestSince is null) Hurry(first, last);
        }

        _oldestSince = since;

        // The aggregate whose handler has called the erase handles no other message meanwhile.
        var awaited = oldest.FindAll(message => message.Recipient != _caller?.Recipient);
        if (oldest is [] || awaited.Exists(message => Elapsed - since[IdOf(message)] < FailingTimeout))
            return false;

        foreach (var some in awaited.Chunk(QuestionsAtOnce))
        {
            var areFailing = await Task.WhenAll(some.Select(IsFailingAsync)).ConfigureAwait(false);
            if (IsOver || areFailing.Contains(false)) return false;
        }

        return true;
    }

    // The next claim of a sender's messages may be minutes away. A failed message also gets a last try before
    // it is dropped. But an erase that fails instead is repeated, and must not use up a saga's attempts.
    private void Hurry(StoredReminder first, StoredReminder last)
    {
        if (deliveryOf(first.Queue) is not AggregateDelivery delivery) return;

        delivery.NotifyUnlessFailed(last);
        if (!services.Type.Options.FailEraseIfMessagesPending) delivery.Notify(first);
    }

    // Only an aggregate of a class that this instance has can be asked. Any other recipient has to
    // acknowledge a message within its first back-off.
    private Task<bool> IsFailingAsync(StoredReminder message) =>
        deliveryOf(message.Queue) is AggregateDelivery delivery
            ? delivery.AwaitsRetryAsync(message)
            : Task.FromResult(!IsOfClient && message.Attempts > 1);

    // The journal lists the messages from one sender to one recipient together, and in their order.
    private async IAsyncEnumerable<(StoredReminder First, StoredReminder Last)> ListSendersAsync(
        [EnumeratorCancellation] CancellationToken token)
    {
        (StoredReminder First, StoredReminder Last)? open = null;
        await foreach (var message in ListAsync(int.MaxValue, token).ConfigureAwait(false))
        {
            if (open is var (first, last) && (IsOver || !IsSameSender(first, message)))
            {
                yield return (first, last);
                open = null;
            }

            open = (open?.First ?? message, message);
        }

        if (open is { } rest) yield return rest;
    }

    private async Task RequireNoneAsync(bool hasCanceled, CancellationToken token)
    {
        var remaining = await ListAsync(CountedMax, token).ToListAsync(token).ConfigureAwait(false);
        if (remaining is []) return;

        var tally = new MessageTally();
        remaining.ForEach(tally.Add);
        var cure = InHandler is { } handled && remaining.Exists(message => IsSameSender(message, handled))
            ? "A later message of the same sender waits for the handler that has called this erase, so no "
                + "retry can succeed. Let that handler schedule a reminder, and erase in the handler of that "
                + "reminder."
            : "Erase it again later. If a message fails, the health check raft-aggregates names the cause.";
        var text = $"The erase of the {services.Type.Describe(id)} has removed nothing"
            + (hasCanceled ? " but the reminders that others had scheduled for it" : "")
            + $", because {nameof(AggregateOptions.FailEraseIfMessagesPending)} is set, and it would drop "
            + $"{(remaining.Count == CountedMax ? "at least " : "")}{tally}. {cure} To force the erase, and "
            + "lose the effect of these messages for good, run 'raftakka-journal erase' with the id "
            + $"\"{MessageText.Line(Encoding.UTF8.GetString(_name))}\" and --recipient "
            + $"\"{MessageText.Line(_recipient)}\", each quoted for your shell.";
        throw new CommandNotAppliedException(text, new MessagesPendingException(text));
    }
}

/// <summary>The cause of an erase that has failed in order to keep pending messages.</summary>
internal sealed class MessagesPendingException(string message) : Exception(message);
