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
{
    /// <summary>
    /// A failing message gets so long, which covers its first retry with the default back-off.
    /// </summary>
    public static readonly TimeSpan FailingTimeout = TimeSpan.FromSeconds(7);

    // Most messages arrive within milliseconds. Only after this time are all of them listed and examined.
    private static readonly TimeSpan ExamineInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(2);
    private static readonly TimeSpan PauseMax = TimeSpan.FromMilliseconds(200);

    private const int QuestionsAtOnce = 64;

    private readonly byte[] _name = Encoding.UTF8.GetBytes(services.Type.PersistenceIdOf(id));
    private readonly string _recipient = services.Type.RecipientOf(id).ToString();
    private readonly TimeSpan _start = services.Scheduler.Now;

    // Null unless a handler has called the erase.
    private readonly HandlerRun? _caller = HandlerRun.FindCurrent(services.Instance);

    // When each message was first seen as the oldest from its sender to its recipient. Null before the first
    // look.
    private Dictionary<(long Token, long Due), TimeSpan>? _oldestSince;

    private TimeSpan Elapsed => services.Scheduler.Now - _start;

    private bool IsInOwnHandler => _caller?.Recipient == _recipient;

    /// <exception cref="CommandNotAppliedException">
    /// Some remain, and the options forbid to drop them.
    /// </exception>
    public async Task<AwaitedMessages> RunAsync(CancellationToken token)
    {
        var own = IsInOwnHandler ? (_caller!.Work as PendingMessage)?.Stored : null;
        try
        {
            if (!IsInOwnHandler && await WaitAsync(token).ConfigureAwait(false))
                return new(HaveArrived: true);
            if (services.Type.Options.FailEraseIfMessagesPending)
                await RequireNoneButAsync(own, token).ConfigureAwait(false);
        }
        catch (MessagesUnlistedException)
        {
            // The erase meets the same refusal, and warns of it.
        }

        return new(HaveArrived: false) { InOwnHandler = own };
    }

    private static (long Token, long Due) IdOf(StoredReminder message) => (message.Token, message.Due);

    private IAsyncEnumerable<StoredReminder> ListAsync(long count, CancellationToken token) =>
        services.Journal.ListMessagesAsync(_name, _recipient, count, token);

    // Returns whether all have arrived.
    private async Task<bool> WaitAsync(CancellationToken token)
    {
        // A handler that calls the erase needs time for the rest of its work.
        var limit = services.Type.Options.CallTimeout;
        if (_caller?.TimeToHalfOfLimit is { } ofHandler && ofHandler < limit) limit = ofHandler;

        var (pause, nextExamination) = (FirstPause, ExamineInterval);
        while (await ListAsync(count: 1, token).AnyAsync(token).ConfigureAwait(false))
        {
            if (Elapsed >= nextExamination && Elapsed < limit)
            {
                if (await AreAllStuckAsync(token).ConfigureAwait(false)) return false;
                nextExamination = Elapsed + ExamineInterval;
            }

            var left = limit - Elapsed;
            if (left <= TimeSpan.Zero) return false;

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
            oldest.Add(first);
            since[IdOf(first)] = _oldestSince?.GetValueOrDefault(IdOf(first), Elapsed) ?? TimeSpan.Zero;

            // Its next attempt may be minutes away, although the cause of its failure has passed.
            if (_oldestSince is not null || deliveryOf(first.Queue) is not AggregateDelivery delivery)
                continue;

            delivery.Notify(first);
            delivery.Notify(last);
        }

        _oldestSince = since;

        // The aggregate whose handler has called the erase handles no other message meanwhile.
        var awaited = oldest.FindAll(message => message.Recipient != _caller?.Recipient);
        if (oldest is [] || awaited.Exists(message => Elapsed - since[IdOf(message)] < FailingTimeout))
            return false;

        foreach (var some in awaited.Chunk(QuestionsAtOnce))
            if ((await Task.WhenAll(some.Select(IsFailingAsync)).ConfigureAwait(false)).Contains(false))
                return false;
        return true;
    }

    // Only an aggregate can be asked. Any other recipient has to acknowledge a message within its back-off.
    private Task<bool> IsFailingAsync(StoredReminder message) =>
        deliveryOf(message.Queue) is AggregateDelivery delivery
            ? delivery.AwaitsRetryAsync(message)
            : Task.FromResult(message.Attempts > 1);

    // The journal lists the messages from one sender to one recipient together, and in their order.
    private async IAsyncEnumerable<(StoredReminder First, StoredReminder Last)> ListSendersAsync(
        [EnumeratorCancellation] CancellationToken token)
    {
        (StoredReminder First, StoredReminder Last)? open = null;
        await foreach (var message in ListAsync(long.MaxValue, token).ConfigureAwait(false))
        {
            if (open is var (first, last) && (first.Recipient != message.Recipient
                || MessageKeys.PrefixOf(first.Key) != MessageKeys.PrefixOf(message.Key)))
            {
                yield return (first, last);
                open = null;
            }

            open = (open?.First ?? message, message);
        }

        if (open is { } rest) yield return rest;
    }

    private async Task RequireNoneButAsync(StoredReminder? own, CancellationToken token)
    {
        var pending = new MessageTally();
        await foreach (var message in ListAsync(long.MaxValue, token).ConfigureAwait(false))
            if (own is null || IdOf(message) != IdOf(own)) pending.Add(message);
        if (pending.Count == 0) return;

        var text = $"The erase of the {services.Type.Describe(id)} has removed nothing, because "
            + $"{nameof(AggregateOptions.FailEraseIfMessagesPending)} is set, and it would drop {pending}. "
            + "Erase it again later. If a message fails, the health check raft-aggregates names the cause. "
            + "To force the erase, and lose the effect of these messages for good, run "
            + $"'raftakka-journal erase' with the id \"{MessageText.Line(Encoding.UTF8.GetString(_name))}\" "
            + $"and --recipient \"{MessageText.Line(_recipient)}\", each quoted for your shell.";
        throw new CommandNotAppliedException(text, new MessagesPendingException(text));
    }
}

/// <summary>The cause of an erase that has failed in order to keep pending messages.</summary>
internal sealed class MessagesPendingException(string message) : Exception(message);
