// This class may use the real thread pool, which takes the work when no standby thread is free.
#pragma warning disable RS0030

namespace RaftAkka.Dispatch;

/// <summary>
/// A few threads that the clients and servers of a process use in preference to .NET's thread pool. A pool
/// thread spins after each work item, which costs more system calls than a whole write on three servers, and
/// only a process-wide setting turns that off. These threads sleep without spinning.
/// </summary>
/// <remarks>
/// There is no queue: work goes to an idle thread, or else to the pool. So work that blocks delays no other.
/// </remarks>
internal sealed class StandbyThreads(int threadsMax, TimeSpan idleTimeout)
{
    private readonly Lock _gate = new();
    private readonly List<Worker> _idle = [];
    private int _threads;

    /// <summary>Two threads for requests and timers, and two for continuations that block.</summary>
    public static StandbyThreads Shared { get; } = new(threadsMax: 4, TimeSpan.FromSeconds(5));

    /// <summary>The threads' name in debuggers and profiles.</summary>
    public string Name { get; init; } = "raft-standby";

    /// <summary>Counts the work items that wait for a thread of the pool.</summary>
    public Func<long> WaitingOnPool { get; init; } = static () => ThreadPool.PendingWorkItemCount;

    /// <summary>Runs work on another thread. It may block, as a caller's continuation does.</summary>
    public void Run(IThreadPoolWorkItem work)
    {
        if (!TryRun(work)) PoolWork.Shared.Run(work);
    }

    /// <summary>Runs actors on a standby thread if the pool is idle, and otherwise on the pool.</summary>
    /// <remarks>
    /// A busy pool is awake anyway. Also, a server whose pool is starved must stop responding: its state
    /// machine cannot run, so the other servers must elect a new leader and its clients must switch servers.
    /// </remarks>
    public void RunIfPoolIsIdle(IThreadPoolWorkItem work)
    {
        if (WaitingOnPool() == 0) Run(work);
        else PoolWork.Shared.Run(work);
    }

    /// <summary>Runs work that may block, if one of these threads is free for it.</summary>
    public bool TryRun(IThreadPoolWorkItem job)
    {
        Worker? idle = null;
        var mayStart = false;
        lock (_gate)
        {
            // Take the most recently used worker, so that the others can reach their idle timeout.
            if (_idle.Count > 0)
            {
                idle = _idle[^1];
                _idle.RemoveAt(_idle.Count - 1);
            }
            else if (_threads < threadsMax)
            {
                _threads++;
                mayStart = true;
            }
        }

        idle?.Wake(job);
        return idle is not null || (mayStart && TryStart(job));
    }

    private bool TryStart(IThreadPoolWorkItem job)
    {
        try
        {
            new Thread(new Worker(this, job).Run) { IsBackground = true, Name = Name }.UnsafeStart();
            return true;
        }
        catch (Exception e) when (e is OutOfMemoryException or ThreadStartException)
        {
            // The process has no file descriptor or memory for another thread.
            lock (_gate) _threads--;
            return false;
        }
    }

    /// <returns>Whether the worker has another job; otherwise its thread must end.</returns>
    private bool AwaitJob(Worker worker, WaitHandle woken)
    {
        lock (_gate) _idle.Add(worker);
        if (woken.WaitOne(idleTimeout)) return true;

        lock (_gate)
        {
            if (_idle.Remove(worker))
            {
                _threads--;
                return false;
            }
        }

        return woken.WaitOne();   // Another thread has just taken this worker, and is about to wake it.
    }

#pragma warning disable CA1001 // The thread disposes the event when it ends.
    private sealed class Worker(StandbyThreads threads, IThreadPoolWorkItem first)
#pragma warning restore CA1001
    {
        // Unlike SemaphoreSlim and Monitor, an event does not spin.
        private readonly AutoResetEvent _woken = new(initialState: false);
        private IThreadPoolWorkItem? _next = first;

        public void Wake(IThreadPoolWorkItem job)
        {
            _next = job;
            _woken.Set();
        }

        public void Run()
        {
            var empty = ExecutionContext.Capture()!;
            do RunNext(empty);
            while (threads.AwaitJob(this, _woken));

            _woken.Dispose();
        }

        // As on the pool, a job leaves no async locals and no synchronization context to the next one.
        private void RunNext(ExecutionContext empty)
        {
            var work = _next;
            _next = null;
            ExecutionContext.Run(empty, static work => ((IThreadPoolWorkItem)work!).Execute(), work);
        }
    }
}
