using System.Diagnostics;
using Akka.Dispatch;
// This class may use the real thread pool, which takes the work that exceeds one thread's limits.
#pragma warning disable RS0030

namespace RaftAkka.Dispatch;

/// <summary>
/// The work items that one thread runs one after another: the mailboxes of the actors to which the previous
/// items sent messages. So the thread that notices incoming data on a socket also handles and answers it.
/// Waking another thread for each step would take about a hundred times as long as most steps do, and on a
/// machine with few cores it would use most of the CPU time.
/// </summary>
/// <remarks>
/// A thread calls <see cref="TryEnter"/> first and <see cref="Drain"/> last, which runs the items: an item
/// never runs inside another one. A thread that did not call <see cref="TryEnter"/> has no run queue, and what
/// it sends runs on another thread.
/// </remarks>
internal sealed class RunQueue
{
    // The thread has other work, too: its socket, or the next write to the log. So after this many items, or
    // after CallerRunsDispatcher.SpillAfter, the rest goes to the pool.
    private const int ItemsMax = 256;

    [ThreadStatic]
    private static RunQueue? _current;

    private readonly Queue<WorkItem> _items = new();
    private readonly Queue<WorkItem> _deferred = new();
    private readonly List<IBufferedOutput> _outputs = [];
    private bool _isDraining;
    private bool _isOverTime;
    private long _start;

    /// <summary>A buffer that collects output while work items run, and is flushed once after them.</summary>
    public interface IBufferedOutput
    {
        /// <summary>Sends the collected output. Must not throw.</summary>
        void Flush();
    }

    /// <summary>This thread's run queue; null if the thread has not called <see cref="TryEnter"/>.</summary>
    public static RunQueue? Current => _current is { _isDraining: true } queue ? queue : null;

    /// <summary>
    /// Whether this is a thread-pool thread and the pool has no queued work. If so, running actors inline
    /// saves time. Under load it is better to queue them on the pool, where their messages form larger
    /// batches.
    /// </summary>
    public static bool IsPoolIdle => Thread.CurrentThread.IsThreadPoolThread
        && SynchronizationContext.Current is null && TaskScheduler.Current == TaskScheduler.Default
        && ThreadPool.PendingWorkItemCount == 0;

    /// <summary>Opens a run queue on this thread; null if it already has one.</summary>
    public static RunQueue? TryEnter()
    {
        var queue = _current ??= new RunQueue();
        if (queue._isDraining) return null;

        queue._isDraining = true;
        return queue;
    }

    /// <summary>Adds a work item, which runs before <see cref="Drain"/> returns or on the pool.</summary>
    /// <param name="item">The work item.</param>
    /// <param name="isDeferred">Whether it runs after all others, and after their output is flushed.</param>
    public void Enqueue(in WorkItem item, bool isDeferred) => (isDeferred ? _deferred : _items).Enqueue(item);

    /// <summary>Flushes a buffer once, after the items that are queued now.</summary>
    public void FlushOnDrain(IBufferedOutput output) => _outputs.Add(output);

    /// <summary>Runs all items, and those that they add. Items beyond the limits go to the pool.</summary>
    public void Drain()
    {
        var left = ItemsMax;
        (_isOverTime, _start) = (false, Stopwatch.GetTimestamp());
        try
        {
            while (left > 0 && !_isOverTime && TryRunNext()) left--;
            Flush();
        }
        finally
        {
            if (TakeRest() is { } rest) PoolWork.Shared.Run(rest);
            _isDraining = false;
        }
    }

    /// <summary>Call instead of <see cref="Drain"/> on a thread that must not run actors.</summary>
    public void DrainOnStandby()
    {
        Flush();
        _isDraining = false;
        if (TakeRest() is { } rest) StandbyThreads.Shared.Run(rest);
    }

    private bool TryRunNext()
    {
        if (_items.TryDequeue(out var item))
        {
            Run(item);
            return true;
        }

        if (_outputs.Count > 0)
        {
            Flush();
            return true;
        }

        if (!_deferred.TryDequeue(out item)) return false;

        Run(item);
        return true;
    }

    private void Run(in WorkItem item)
    {
        item.Dispatcher.Run(item.Run);
        _isOverTime = Stopwatch.GetElapsedTime(_start) >= item.Dispatcher.SpillAfter;
    }

    private void Flush()
    {
        // A failed flush may send messages to actors, but it never adds a buffer to _outputs.
        for (var i = 0; i < _outputs.Count; i++) _outputs[i].Flush();
        _outputs.Clear();
    }

    private Overflow? TakeRest()
    {
        if (_items.Count + _deferred.Count == 0) return null;

        var rest = new Overflow(_items.ToArray(), _deferred.ToArray());
        _items.Clear();
        _deferred.Clear();
        return rest;
    }

    /// <summary>Runs an action on the pool, so that it does not delay this thread's other work.</summary>
    public static void RunOnPool(Action action) => PoolWork.Shared.Run(action);

    /// <summary>An actor's mailbox with messages to handle.</summary>
    internal readonly record struct WorkItem(CallerRunsDispatcher Dispatcher, IRunnable Run);

    private sealed class Overflow(WorkItem[] queue, WorkItem[] deferred) : IThreadPoolWorkItem
    {
        public void Execute()
        {
            var runQueue = TryEnter()!;
            foreach (var item in queue) runQueue.Enqueue(item, isDeferred: false);
            foreach (var item in deferred) runQueue.Enqueue(item, isDeferred: true);
            runQueue.Drain();
        }
    }
}
