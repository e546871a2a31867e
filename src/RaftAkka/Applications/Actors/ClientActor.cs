using Akka.Actor;
using RaftAkka.Client;

namespace RaftAkka.Actors;

/// <summary>
/// Turns messages into calls of a typed client, and replies once to each, in the order of its sender. A burst
/// waits in the client's backlog.
/// </summary>
internal abstract class ClientActor : UntypedActor
{
    private readonly IScheduler _clock = Context.System.Scheduler;
    private readonly Dictionary<IActorRef, SenderQueue> _senders = [];
    private readonly Func<object, IRaftClient, Task<object?>> _send;

    protected ClientActor(IRaftClient raft) => (Raft, _send) = (raft, SendAsync);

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
            case SenderQueue queue: OnEnded(queue, now); break;
            case Status or RaftReply: Unhandled(message); break;   // Replies to replies might never end.
            default: OnRequest(message, now); break;
        }
    }

    protected override void PostStop()
    {
        foreach (var queue in _senders.Values) _ = queue.DrainAsync();
    }

    private void OnRequest(object message, TimeSpan now)
    {
        var sender = Sender;
        if (!_senders.TryGetValue(sender, out var queue))
            _senders.Add(sender, queue = new SenderQueue(sender, Self, Raft is IOrderingClient));

        var call = new ActorCall(Raft, message, now, queue.Order);
        call.IsQuery = IsQuery(call.Message);
        queue.Add(call);
        queue.StartWaiting(now, _send);
    }

    private void OnEnded(SenderQueue queue, TimeSpan now)
    {
        // After a restart, the queues of the earlier instance drain by themselves.
        if (_senders.GetValueOrDefault(queue.Sender) != queue) return;

        while (queue.TryReply(out var outcome))
            if (outcome.IsCompletedSuccessfully) OnReplied(outcome.Result);

        if (queue.IsEmpty) _senders.Remove(queue.Sender);
        queue.AwaitOldest();
        queue.StartWaiting(now, _send);
    }
}
