using System.Collections.Concurrent;
using Akka.Actor;

namespace RaftAkka.Client;

/// <summary>
/// Passes requests from a <see cref="RaftClient"/> to its actor, with one message for many requests. After
/// the actor has stopped, the queue refuses new requests, so every request completes. A plain message to a
/// stopped actor would leave its caller waiting forever.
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
    /// inline on the thread of a caller, which may hold locks.
    /// </summary>
    public Func<bool> RunsNoUserCode { get; set; } = static () => false;

    /// <summary>As in <see cref="Settings.RaftClientSettings.IsCalledOnPool"/>.</summary>
    public bool IsCalledOnPool { get; set; }

    /// <summary>Submits a request. Never blocks; safe to call from many threads.</summary>
    /// <param name="request">The request.</param>
    /// <param name="actor">
    /// Returns the actor. It is called after the request is enqueued, so an actor that starts concurrently is
    /// either returned here or finds the request in the queue.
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

    /// <summary>Call when the actor handles a notification. The next request then sends a new one.</summary>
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
