using System.Collections.Concurrent;
using Akka.Actor;

namespace RaftAkka.Client;

/// <summary>
/// The requests of a <see cref="RaftClient"/> to its actor. The actor gets one message for many requests. Every request
/// ends: after the actor has stopped, the queue refuses new ones. A message to a stopped actor would leave its caller
/// waiting forever.
/// </summary>
internal sealed class SubmissionQueue
{
    private const string Stopped = "The client is stopped: the request was not sent. Start a new client.";

    private readonly ConcurrentQueue<IFacadeRequest> _requests = new();
    private readonly TaskCompletionSource _closing = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _isNotified;
    private volatile bool _isClosed;

    /// <summary>Ends when the actor has stopped.</summary>
    public Task Closed => _closing.Task;

    /// <summary>
    /// Whether the actor, and all actors that it reaches, run only RaftAkka's code. Only then may they run
    /// inside a caller, which can hold locks.
    /// </summary>
    public Func<bool> RunsNoUserCode { get; set; } = static () => false;

    /// <summary>As in <see cref="Settings.RaftClientSettings.IsCalledOnPool"/>.</summary>
    public bool IsCalledOnPool { get; set; }

    /// <summary>Submits a request. Never blocks; safe to call from many threads.</summary>
    /// <param name="request">The request.</param>
    /// <param name="actor">
    /// Returns the actor. It is called once the request is in the queue: an actor that starts meanwhile is either returned,
    /// or finds the request.
    /// </param>
    public void Submit(IFacadeRequest request, Func<IActorRef> actor)
    {
        _requests.Enqueue(request);

        // The exchange is a full fence: either Close sees the request, or this thread sees that the queue is closed.
        var isFirst = Interlocked.Exchange(ref _isNotified, 1) == 0;
        if (_isClosed) RefuseAll();
        else if (isFirst && IsCalledOnPool) CompletionBatch.NotifyAfterQueuedWork(actor());
        else if (isFirst) CompletionBatch.Notify(actor(), RunsNoUserCode);
    }

    /// <summary>Call when the actor handles the message. The next request then sends another one.</summary>
    public void OnNotified() => Interlocked.Exchange(ref _isNotified, 0);

    public bool TryTake([System.Diagnostics.CodeAnalysis.NotNullWhen(true)] out IFacadeRequest? request) =>
        _requests.TryDequeue(out request);

    /// <summary>Call when the actor has stopped. Safe to repeat.</summary>
    public void Close()
    {
        _isClosed = true;
        Interlocked.MemoryBarrier();
        RefuseAll();
        _closing.TrySetResult();
    }

    private void RefuseAll()
    {
        while (_requests.TryDequeue(out var request)) request.Refuse(Stopped);
    }
}
