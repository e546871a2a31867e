using RaftAkka.Cluster.Aggregates.Diagnosis;
using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Reminders;

namespace RaftAkka.Cluster.Aggregates.Deciding;

/// <summary>
/// Reads the oldest pending messages of some senders for one round. Later messages have higher keys, so the
/// messages read stay the oldest while they are pending, and the write checks that they still are.
/// </summary>
/// <param name="cache">The aggregate's state.</param>
/// <param name="senders">The senders whose messages may run.</param>
/// <param name="services">The services of the aggregate's class.</param>
/// <param name="notify">Queues a sender at the shard again, after the round has ended.</param>
internal sealed class MessageRound(
    StateCache cache, List<DueSender> senders, EngineServices services, Action<string, DueSender> notify)
{
    /// <summary>Limited because each sender needs a query, whose result may be up to 128 KiB.</summary>
    public const int SendersMax = 32;

    /// <summary>
    /// This limit is low, because messages behind a failing or asynchronous one are read but not run.
    /// </summary>
    public const int MessagesMax = 128;

    private readonly List<(DueSender Sender, List<PendingMessage> Messages)> _pending = [];
    private readonly MessageRuns _runs = new(cache.Id, services);
    private IDisposable? _ticket;
    private int _countMaxOfEach;
    private volatile bool _isStopped;

    /// <summary>Whether its first message cannot share a round, as with an asynchronous handler.</summary>
    public bool IsSingle { get; private set; }

    public bool Has(string senderPrefix) => senders.Exists(sender => sender.Prefix == senderPrefix);

    /// <summary>Never throws. If the journal fails, the notices come again after their back-off.</summary>
    /// <param name="decider">Runs the handlers.</param>
    /// <param name="countMax">The most messages to read.</param>
    /// <param name="permit">It is disposed before a handler runs.</param>
    public async ValueTask<RoundOutcomes> RunAsync(Decider decider, int countMax, IDisposable? permit)
    {
        var began = services.Scheduler.Now;
        await services.Reports.Of(cache.Id).ConfigureAwait(false);

        // Load the state before reading the messages. If the journal later confirms that state, no other
        // instance has handled any of them.
        await LoadAsync().ConfigureAwait(false);
        _countMaxOfEach = countMax / senders.Count;
        var reads = senders.ConvertAll(ReadAsync);
        var lists = await Task.WhenAll(reads).ConfigureAwait(false);
        permit?.Dispose();
        await services.Scheduler.Switch();
        foreach (var (sender, list) in senders.Zip(lists).Where(one => one.Second.Count > 0))
            _pending.Add(
                (sender, [.. list.Select(one => new PendingMessage(cache.Id, one, sender, services))]));
        if (_pending is not [(_, [var first, ..]), ..]) return new();

        IsSingle = !first.SharesRound;
        List<PendingMessage> messages = IsSingle ? [first] : [.. _pending.SelectMany(Sharing)];
        Spans.Record("read", services.Type.Name, messages, began, services.Scheduler);
        using var ticket = _ticket = TryEnter(first);
        if (ticket is null || _isStopped) return new();

        // A throttled run takes its slot after all reads. Otherwise a slow read would let the handlers of
        // several slots start at once.
        return await decider.RunAsync([.. messages], () => BeginAsync(messages)).ConfigureAwait(false);
    }

    /// <summary>Requeues the senders that have more messages. Call it under the shard's lock.</summary>
    public void Settle(SenderQueue queue, RoundOutcomes outcomes)
    {
        foreach (var (sender, messages) in Enumerable.Reverse(_pending))
        {
            var handled = messages.TakeWhile(message => outcomes.Of(message) is Answered).ToList();
            var mayHaveMore = handled.Count < messages.Count || !IsWhole(messages);
            var returned =
                handled is [var first, ..] ? sender.AfterRun(mayHaveMore && HasBlocked(first)) : sender;
            handled.ForEach(_runs.OnHandled);

            var next = messages.ElementAtOrDefault(handled.Count);
            if (next is not null && outcomes.Of(next) is Failed failed)
            {
                // Remove the sender, or a notice that arrived during the run would retry without a back-off.
                queue.Remove(next.Sender);
                _runs.OnFailed(next, failed);
            }
            else if (next is not null && outcomes.Of(next) is AfterErase ending)
            {
                // The sender's next message gets a notice of its own once this one is dropped or retried.
                queue.Remove(next.Sender);
                _runs.OnErased(next, ending);
            }
            else if (next is null ? HasLater(returned, handled[^1]) : outcomes.Of(next) is DecideAgain)
            {
                queue.Return(returned, wasServed: handled.Count > 0);
            }
        }

        _ticket?.Dispose();
        _runs.Report();
    }

    /// <summary>Call it in place of <see cref="Settle"/>, so that no open run looks like a crash.</summary>
    public void Stop()
    {
        _isStopped = true;
        _ticket?.Dispose();
        _runs.Report();
    }

    private static bool HasLater(DueSender sender, PendingMessage last) =>
        string.CompareOrdinal(sender.LastKey, last.Stored.Key) > 0;

    // The messages that can share a round. The read has only checked a sender's oldest message, so later ones
    // are checked here, before SharesRound deserializes them.
    private static IEnumerable<PendingMessage> Sharing((DueSender, List<PendingMessage> Messages) pending) =>
        pending.Messages.TakeWhile((message, at) =>
            (at == 0 || message.Stored.Status is null or { MayBegin: true, IsFailing: false })
            && message.SharesRound);

    private async ValueTask<Verdict?> BeginAsync(List<PendingMessage> messages)
    {
        if (_isStopped) return new Verdict(DecideAgain.Instance);

        var refusal = await _runs.BeginAsync(messages).ConfigureAwait(false);

        // Stop may have reported the end before the journal recorded the start, so report the end again.
        if (_isStopped) _runs.Report();
        return refusal;
    }

    // If the read returned one small message, it hit neither of its limits, so the sender has no other
    // message. A message that is stored after the read gets a notice of its own.
    private bool IsWhole(List<PendingMessage> list) =>
        list is [{ Stored.Message.Length: < Page.BytesMax / 2 }] && _countMaxOfEach > 1;

    private bool HasBlocked(PendingMessage message) =>
        message.Stored is { Attempts: > 1 } or { Status: not null }
        || services.Attempts.AwaitsRetry(message.Id);

    // Senders that the gate does not admit leave this round, and are queued again when the gate calls back.
    private IDisposable? TryEnter(PendingMessage first)
    {
        var (id, gate, wake) = (cache.Id, services.Instance.Solos, notify);
        var entering = first.IsSuspect ? [_pending[0].Sender] : _pending.ConvertAll(one => one.Sender);
        var ticket = first.IsSuspect ? gate.TryEnterAlone(first.Id, Again) : gate.TryEnter(Again);
        if (ticket is null) _pending.RemoveRange(0, entering.Count);
        return ticket;

        void Again()
        {
            foreach (var sender in entering) wake(id, sender);
        }
    }

    // A failed load only needs a warning: the decider loads again, and logs the blocked message if that fails
    // too.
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

    private async Task<IReadOnlyList<StoredReminder>> ReadAsync(DueSender sender)
    {
        var isMessage = MessageKeys.IsMessage(sender.Prefix);
        var prefix = new StoredReminder(services.Type.RecipientOf(cache.Id).ToString(), sender.Prefix).Name();
        try
        {
            var query = new ReadMessages(prefix, isMessage ? _countMaxOfEach : 1);
            var list = await services.Journal.QueryAsync(query, default).ConfigureAwait(false);
            if (list is not [var first, ..] || first.Status is { MayBegin: false }) return [];

            // Only its own notice shows that a reminder is due, or that a failed message's back-off is over.
            var isNoticed = sender.First.EndsBackoffOf == MessageId.Of(first);
            if (!isNoticed && (!isMessage || AwaitsRetry(first))) return [];
            if (first.Status is not { IsPaused: true }) return list;

            _runs.OnPaused(first);
            return [];
        }
        catch (Exception e)
        {
            services.WarnOfFailedRead(cache.Id, e);
            return [];
        }
    }

    private bool AwaitsRetry(StoredReminder message) => message is { Status.IsFailing: true, OpenClaims: 0 }
        || services.Attempts.AwaitsRetry(MessageId.Of(message));
}
