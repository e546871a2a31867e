using Akka.Actor;
using RaftAkka.Client;

namespace RaftAkka.Actors;

/// <summary>
/// Turns messages into calls of a typed client, and replies once to each, in the order of its sender. A burst
/// waits here, because the client refuses calls beyond its limit. Senders then take turns.
/// </summary>
internal abstract class ClientActor : UntypedActor
{
    // Only for a client of the application's own, whose limit is unknown.
    private const int DefaultCallsMax = 4096;

    private readonly IScheduler _clock = Context.System.Scheduler;
    private readonly Dictionary<IActorRef, SenderQueue> _senders = [];
    private readonly Queue<SenderQueue> _line = [];
    private readonly Func<object, IRaftClient, Task<object?>> _send;
    private readonly IOrderingClient? _ordering;
    private int _started;

    protected ClientActor(IRaftClient raft) =>
        (Raft, _ordering, _send) = (raft, raft as IOrderingClient, SendAsync);

    protected IRaftClient Raft { get; }

    /// <summary>Whether a request only reads. Must not throw.</summary>
    protected abstract bool IsQuery(object request);

    /// <summary>Calls a typed client over <paramref name="raft"/>. Throws for an invalid request.</summary>
    protected abstract Task<object?> SendAsync(object request, IRaftClient raft);

    /// <summary>Runs after a result was sent to its requester.</summary>
    protected virtual void OnReplied(object? result)
    {
    }

    protected static async Task<object?> BoxAsync<T>(Task<T> call) => await call.ConfigureAwait(false);

    protected sealed override void OnReceive(object message)
    {
        var now = _clock.MonotonicClock;
        switch (message)
        {
            case SenderQueue queue: OnEnded(queue); break;
            case Status or RaftReply: Unhandled(message); break;   // Replies to replies might never end.
            default: OnRequest(message, now); break;
        }

        StartWaiting(now);
    }

    protected override void PostStop()
    {
        foreach (var queue in _senders.Values) _ = queue.DrainAsync();
    }

    private void OnRequest(object message, TimeSpan now)
    {
        var sender = Sender;
        if (!_senders.TryGetValue(sender, out var queue))
            _senders.Add(sender, queue = new SenderQueue(sender, Self, clientOrders: _ordering is not null));

        var call = new ActorCall(Raft, message, now, queue.Order);
        call.IsQuery = IsQuery(call.Message);
        queue.Add(call);
        LineUp(queue);
    }

    private void OnEnded(SenderQueue queue)
    {
        // After a restart, the queues of the earlier instance drain by themselves.
        if (_senders.GetValueOrDefault(queue.Sender) != queue) return;

        while (queue.TryReply(out var outcome))
        {
            _started--;
            if (outcome.IsCompletedSuccessfully) OnReplied(outcome.Result);
        }

        if (queue.IsEmpty) _senders.Remove(queue.Sender);
        queue.AwaitOldest();
        LineUp(queue);
    }

    private void LineUp(SenderQueue queue)
    {
        if (queue.IsInLine || !queue.CanStartNext) return;

        queue.IsInLine = true;
        _line.Enqueue(queue);
    }

    private void StartWaiting(TimeSpan now)
    {
        // The other half is for the other users of the client, such as the renewals of leases.
        var startedMax = Math.Max(1, (_ordering?.CallsMax ?? DefaultCallsMax) / 2);
        while (_started < startedMax && _line.TryDequeue(out var queue))
        {
            _started++;
            queue.IsInLine = false;
            queue.StartNext(now, _send);
            LineUp(queue);
        }
    }
}
