using System.Runtime.CompilerServices;
// Here RaftAkka's work meets .NET's pool.
#pragma warning disable RS0030

namespace RaftAkka.Dispatch;

/// <summary>
/// The work that servers, clients and views give to .NET's thread pool. While an application's thread blocks
/// for their answer, the pool's queue may be full of calls that will block too, and the answer would come
/// behind them all. So for that time, relief threads also take this work, and the first thread runs an item.
/// They can do the same during an <see cref="IPoolBacklog"/>. At all other times, only the pool runs it.
/// </summary>
/// <param name="queue">Queues an item on the pool, perhaps for the calling thread.</param>
internal sealed class PoolWork(Action<IThreadPoolWorkItem, bool> queue) : IThreadPoolWorkItem
{
    // Some of the work is user code, which may block: state machines, handlers and continuations.
    private readonly StandbyThreads _relief =
        new(threadsMax: 16, TimeSpan.FromSeconds(5)) { Name = "raft-relief" };

    private readonly Lock _lock = new();
    private readonly LinkedList<Waiting> _waiting = [];
    private int _blocked;
    private int _tickets;
    private IPoolBacklog? _backlog;

    public static PoolWork Shared { get; } =
        new(static (work, preferLocal) => ThreadPool.UnsafeQueueUserWorkItem(work, preferLocal));

    /// <summary>How many items of the pool's queue are from here, even if their work has run.</summary>
    public int Queued => Volatile.Read(ref _tickets);

    private bool NeedsRelief => _blocked > 0 || _backlog is { Exists: true };

    /// <summary>From now on, heartbeats and commits do not wait behind a flood of requests.</summary>
    public void RelieveDuring(IPoolBacklog backlog)
    {
        lock (_lock) _backlog ??= backlog;
    }

    /// <summary>Runs work once, without the caller's execution context.</summary>
    public void Run(IThreadPoolWorkItem work, bool preferLocal = false)
    {
        var node = new LinkedListNode<Waiting>(new(work, _backlog?.Now));
        bool needsRelief;
        lock (_lock)
        {
            if (_waiting.First?.Value.Since is { } since) _backlog!.OnWait(since);
            _waiting.AddLast(node);
            _tickets++;
            needsRelief = NeedsRelief;
        }

        queue(new Ticket(this, node), preferLocal);
        if (needsRelief) _relief.TryRun(this);
    }

    public void Run(Action action, bool preferLocal = false) => Run(new ActionWork(action), preferLocal);

    /// <summary>Continues the calling method as such work.</summary>
    public Switch Yield(bool preferLocal = false) => new(this, preferLocal);

    /// <summary>Call it before a thread blocks for an answer, and dispose the result after that.</summary>
    public Blocking Block()
    {
        int waiting;
        lock (_lock)
        {
            // Later items have called for relief themselves.
            waiting = _blocked++ == 0 ? _waiting.Count : 0;
        }

        while (waiting > 0 && _relief.TryRun(this)) waiting--;
        return new Blocking(this);
    }

    // As on the pool, an item leaves no async locals and no synchronization context to the next one.
    void IThreadPoolWorkItem.Execute()
    {
        var empty = ExecutionContext.Capture()!;
        while (TakeFirst() is { } work)
            ExecutionContext.Run(empty, static work => ((IThreadPoolWorkItem)work!).Execute(), work);
    }

    private IThreadPoolWorkItem? TakeFirst()
    {
        lock (_lock)
        {
            if (!NeedsRelief || _waiting.First is not { } first) return null;

            _waiting.RemoveFirst();
            return first.Value.Work;
        }
    }

    private bool TryTake(LinkedListNode<Waiting> node)
    {
        lock (_lock)
        {
            _tickets--;
            if (node.Value.Since is { } since) _backlog!.OnWait(since);
            if (node.List is null) return false;

            _waiting.Remove(node);
            return true;
        }
    }

    /// <summary>The time in which one thread blocks.</summary>
    internal readonly struct Blocking(PoolWork pool) : IDisposable
    {
        public void Dispose()
        {
            lock (pool._lock) pool._blocked--;
        }
    }

    /// <summary>Only for <c>await</c>, which restores the execution context itself.</summary>
    internal readonly struct Switch(PoolWork pool, bool preferLocal) : INotifyCompletion
    {
        public bool IsCompleted => false;

        public Switch GetAwaiter() => this;

        public void OnCompleted(Action continuation) => pool.Run(continuation, preferLocal);

        public void GetResult()
        {
            // The switch has no result, and cannot fail.
        }
    }

    private readonly record struct Waiting(IThreadPoolWorkItem Work, TimeSpan? Since);

    private sealed class Ticket(PoolWork pool, LinkedListNode<Waiting> node) : IThreadPoolWorkItem
    {
        public void Execute()
        {
            if (pool.TryTake(node)) node.Value.Work.Execute();
        }
    }

    private sealed class ActionWork(Action action) : IThreadPoolWorkItem
    {
        public void Execute() => action();
    }
}
