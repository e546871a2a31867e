using Akka.Actor;
using RaftAkka.Dispatch;
// This class may use real threads: a caller's continuation is user code, and must not run inside the actor.
#pragma warning disable RS0030

namespace RaftAkka.Client;

/// <summary>
/// Completes the tasks of calls whose results arrived together, one after another on one thread. Calls that
/// their continuations make reach the actor together, when the last continuation has returned.
/// </summary>
/// <remarks>
/// A continuation may be slow, or block until another call has its result. So a <see cref="BatchWatchdog"/>
/// watches the batch. Once the batch is overdue, new calls go to the actor without waiting, and pool threads
/// complete the remaining tasks. Each such thread queues the batch again before it starts, because its
/// continuation may block too.
/// </remarks>
/// <param name="resultsMax">The most results in the batch.</param>
internal sealed class CompletionBatch(int resultsMax) : IThreadPoolWorkItem, BatchWatchdog.IWatched
{
    [ThreadStatic]
    private static CompletionBatch? _current;

    private readonly (ClientCall Call, ReadOnlyMemory<byte> Result)[] _results =
        new (ClientCall, ReadOnlyMemory<byte>)[resultsMax];

    private int _count;
    private int _taken;
    private ExecutionContext? _emptyContext;
    private IActorRef? _toNotify;
    private volatile bool _isOverdue;

    /// <summary>Adds the result of a call whose outcome is decided.</summary>
    public void Add(ClientCall call, ReadOnlyMemory<byte> result) => _results[_count++] = (call, result);

    /// <summary>Completes the calls. Call it once, after the last result was added.</summary>
    /// <param name="runsNoUserCode">Whether the actor, and all it reaches, run only RaftAkka's code.</param>
    public void Dispatch(bool runsNoUserCode)
    {
        if (_count > 0 && !(runsNoUserCode && SocketThreads.TryFollow(this))) StandbyThreads.Shared.Run(this);
    }

    /// <summary>
    /// Completes the calls on the pool. This saves waking another thread if the callers need the pool anyway.
    /// </summary>
    public void DispatchToPool()
    {
        if (_count > 0) PoolWork.Shared.Run(this);
    }

    /// <summary>Completes a single call on the pool.</summary>
    public static void Dispatch(Action complete) => RunQueue.RunOnPool(complete);

    /// <summary>Tells a client's actor that there are new requests.</summary>
    /// <param name="actor">The actor.</param>
    /// <param name="runsNoUserCode">Whether the actor, and all it reaches, run only RaftAkka's code.</param>
    public static void Notify(IActorRef actor, Func<bool> runsNoUserCode)
    {
        if (_current is { _count: > 1 } batch && batch.TryDefer(actor)) return;

        // After a single result, run the actor on this thread, because waking another thread would add to the
        // next call's latency. Do so only once, so that a burst of calls still forms batches.
        if (_current is { _count: 1, _emptyContext: { } empty } && SynchronizationContext.Current is null
            && TaskScheduler.Current == TaskScheduler.Default && runsNoUserCode())
        {
            _current = null;
            NotifyHere(actor, empty);
        }
        else
        {
            NotifyOnStandby(actor);
        }
    }

    /// <summary>
    /// Notifies the actor after the work that is already queued on the pool, so that requests from those work
    /// items reach the actor together. For callers that run on the pool.
    /// </summary>
    public static void NotifyAfterQueuedWork(IActorRef actor) =>
        PoolWork.Shared.Run(() => Tell(actor, static queue => queue.Drain()));

    void IThreadPoolWorkItem.Execute()
    {
        var at = Take();
        var empty = _emptyContext = ExecutionContext.Capture()!;
        if (at + 1 < _count)
        {
            if (at == 0) BatchWatchdog.Shared.Watch(this);
            else PoolWork.Shared.Run(this);
        }

        _current = this;
        for (; at < _count; at = Take())
        {
            var (call, result) = _results[at];
            _results[at] = default;   // The watchdog keeps this batch a little longer.
            call.Deliver(result);
        }

        _current = null;
        if (Interlocked.Exchange(ref _toNotify, null) is { } actor) NotifyHere(actor, empty);
    }

    void BatchWatchdog.IWatched.OnTimeUp()
    {
        _isOverdue = true;
        if (Interlocked.Exchange(ref _toNotify, null) is { } actor) NotifyOnStandby(actor);
        if (Volatile.Read(ref _taken) < _count) PoolWork.Shared.Run(this);
    }

    private bool TryDefer(IActorRef actor)
    {
        if (Interlocked.CompareExchange(ref _toNotify, actor, null) is not null) return false;

        // The exchanges are full fences: either the watchdog finds the actor, or this thread finds the flag.
        return !_isOverdue || Interlocked.CompareExchange(ref _toNotify, null, actor) != actor;
    }

    // The actors must not see the async locals that a continuation has set.
    private static void NotifyHere(IActorRef actor, ExecutionContext empty) => ExecutionContext.Run(
        empty, static actor => Tell((IActorRef)actor!, static queue => queue.Drain()), actor);

    private static void NotifyOnStandby(IActorRef actor) =>
        Tell(actor, static queue => queue.DrainOnStandby());

    private static void Tell(IActorRef actor, Action<RunQueue> drain)
    {
        var queue = RunQueue.TryEnter();
        try
        {
            actor.Tell(RequestsSubmitted.Instance, ActorRefs.NoSender);
        }
        finally
        {
            if (queue is not null) drain(queue);
        }
    }

    private int Take() => Interlocked.Increment(ref _taken) - 1;
}
