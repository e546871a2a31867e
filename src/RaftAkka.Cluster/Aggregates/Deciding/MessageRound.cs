using RaftAkka.Cluster.Aggregates.Diagnosis;
using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Settings;
using RaftAkka.Telemetry;

namespace RaftAkka.Cluster.Aggregates.Deciding;

/// <summary>
/// Reads the oldest pending messages of some senders for one round. Later messages have higher keys, so those
/// stay the oldest for as long as they are pending, and the write checks that.
/// </summary>
internal sealed class MessageRound(StateCache cache, List<DueSender> senders, EngineServices services)
{
    /// <summary>Each sender takes a query, whose answer may have 128 KiB.</summary>
    public const int SendersMax = 32;

    /// <summary>Messages behind a failing or asynchronous one are read in vain, so this is low.</summary>
    public const int MessagesMax = 128;

    private readonly List<(DueSender Sender, List<PendingMessage> Messages)> _pending = [];

    /// <summary>Whether its first message has an asynchronous handler, and so runs alone.</summary>
    public bool IsAsync { get; private set; }

    public bool Has(string senderPrefix) => senders.Exists(sender => sender.Prefix == senderPrefix);

    /// <summary>Never throws. If the journal fails, the notices come again after their back-off.</summary>
    /// <param name="decider">Runs the handlers.</param>
    /// <param name="countMax">The most messages to read.</param>
    /// <param name="permit">It is disposed before a handler runs.</param>
    public async ValueTask<RoundOutcomes> RunAsync(Decider decider, int countMax, IDisposable? permit)
    {
        var began = services.Scheduler.Now;

        // The state is older than the list, so its confirmation shows that no rival has handled a message.
        await LoadAsync().ConfigureAwait(false);
        var reads = senders.ConvertAll(sender => ReadAsync(sender, countMax / senders.Count));
        var lists = await Task.WhenAll(reads).ConfigureAwait(false);
        permit?.Dispose();
        await services.Scheduler.Switch();
        foreach (var (sender, list) in senders.Zip(lists).Where(one => one.Second.Count > 0))
            _pending.Add(
                (sender, [.. list.Select(one => new PendingMessage(cache.Id, one, sender.Since, services))]));
        if (_pending is not [(_, [var first, ..]), ..]) return new();

        IsAsync = first.IsAsync;
        List<Work> works = IsAsync
            ? [first]
            : [.. _pending.SelectMany(one => one.Messages.TakeWhile(message => !message.IsAsync))];
        Spans.Record("read", services.Type.Name, works, began, services.Scheduler);
        return await decider.RunAsync(works).ConfigureAwait(false);
    }

    /// <summary>Returns the senders that have more to the queue. Call it under the shard's lock.</summary>
    public void Settle(SenderQueue queue, RoundOutcomes outcomes)
    {
        foreach (var (sender, messages) in Enumerable.Reverse(_pending))
        {
            var handled = messages.TakeWhile(message => outcomes.Of(message) is Answered).ToList();
            var hasBlocked = handled is [var first, ..]
                && (first.Stored.Attempts > 1 || HasFailed(first.Stored));
            var returned = hasBlocked ? sender.WithAllLater() : sender;
            foreach (var message in handled)
            {
                services.Attempts.OnHandled(message.Stored.Token, message.Stored.Due);
                services.FailingMessages.Remove(message.Stored);
                services.Metrics.OnMessage(failure: null);
            }

            var next = messages.ElementAtOrDefault(handled.Count);
            if (next is not null && outcomes.Of(next) is Failed failed)
                OnFailed(next, failed, queue);
            else if (next is null ? HasLater(returned, handled[^1]) : outcomes.Of(next) is DecideAgain)
                queue.Return(returned, wasServed: handled.Count > 0);
        }
    }

    private static bool HasLater(DueSender sender, PendingMessage last) =>
        string.CompareOrdinal(sender.LastKey, last.Stored.Key) > 0;

    private bool HasFailed(StoredReminder message) => services.Attempts.HasFailed(message.Token, message.Due);

    // After a failure, the decider loads again, and logs the message that a lasting failure blocks.
    private async Task LoadAsync()
    {
        try
        {
            await cache.ReplaceAsync(outdated: null).ConfigureAwait(false);
        }
        catch (Exception e)
        {
            services.WarnOfFailedRead(cache.Id, e);
        }
    }

    private async Task<IReadOnlyList<StoredReminder>> ReadAsync(DueSender sender, int countMax)
    {
        var isMessage = MessageKeys.IsMessage(sender.Prefix);
        var prefix = new StoredReminder(services.Type.RecipientOf(cache.Id).ToString(), sender.Prefix).Name();
        try
        {
            var query = new ReadMessages(prefix, isMessage ? countMax : 1);
            var list = await services.Journal.QueryAsync(query, default).ConfigureAwait(false);
            if (list is not [var first, ..]) return [];

            // Only its own notice shows that a reminder is due, or that a failed message's back-off is over.
            var isNoticed = sender.First.EndsBackoffOf == new MessageId(first.Token, first.Due);
            return isNoticed || (isMessage && !HasFailed(first)) ? list : [];
        }
        catch (Exception e)
        {
            services.WarnOfFailedRead(cache.Id, e);
            return [];
        }
    }

    // A notice that came during the failed run would repeat it without a pause.
    private void OnFailed(PendingMessage message, Failed failed, SenderQueue queue)
    {
        queue.Remove(message.Sender);
        var reason = failed.Failure == AggregateFailure.Invalid
            ? $"{failed.Reason} An upcaster can convert it: see WithEventMender."
            : failed.Reason;
        var text = $"The {services.Type.Describe(cache.Id)} cannot handle the {message.Name} with the key "
            + $"\"{MessageText.Line(message.Stored.Key)}\". {reason} It comes again after a pause, "
            + "and only its sender's later messages wait. Mend the cause. 'raftakka-journal reminders' lists "
            + "all that are pending. To drop this one, and lose its effect for good, use 'raftakka-journal "
            + $"reminders cancel': give it the recipient \"{MessageText.Line(message.Stored.Recipient)}\" "
            + $"and that key, quoted for your shell.{Spans.Mention(message.Trace)}";
        services.Attempts.OnFailed(message.Stored.Token, message.Stored.Due);
        services.FailingMessages.Add(message.Stored, new(message.Name, reason, text, failed.Cause));
        services.Metrics.OnMessage(failed.Failure);
        services.Warnings.Add(LogId.AggregateMessageFailed, text, failed.Cause);
    }
}
