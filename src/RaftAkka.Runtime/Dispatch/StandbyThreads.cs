// Work for which no thread stands by goes to .NET's pool.
#pragma warning disable RS0030

namespace RaftAkka.Dispatch;

/// <summary>
/// A few threads that the clients and servers of a process use before .NET's thread pool. A thread of the
/// pool spins after each work item, which costs more system calls than a write takes on three servers, and
/// only a setting of the whole process turns that off. These threads sleep at once.
/// </summary>
/// <remarks>
/// There is no queue: work goes to an idle thread, or else to the pool. So work that blocks delays no other.
/// </remarks>
internal sealed class StandbyThreads(int threadsMax, TimeSpan idleTimeout)
{
    [ThreadStatic]
    private static Worker? _current;

    private readonly Lock _gate = new();
    private readonly List<Worker> _idle = [];
    private int _threads;

    /// <summary>Two threads for packets, requests and timers, and two for continuations that block.</summary>
    public static StandbyThreads Shared { get; } = new(threadsMax: 4, TimeSpan.FromSeconds(5));

    /// <summary>The threads' name in debuggers and profiles.</summary>
    public string Name { get; init; } = "raft-standby";

    /// <summary>Counts the work items that wait for a thread of the pool.</summary>
    public Func<long> WaitingOnPool { get; init; } = static () => ThreadPool.PendingWorkItemCount;

    /// <summary>Runs the client's own work, which never blocks, on another thread.</summary>
    public void Run(IThreadPoolWorkItem work) => HandOver(new Job(work, MayBlock: false));

    /// <summary>Runs actors or the work of a server's socket, but only while the pool is idle.</summary>
    /// <remarks>
    /// A busy pool is awake anyway. And a server whose pool is starved must fall silent: its state machine
    /// does not run, so the others have to elect a leader, and its clients have to leave.
    /// </remarks>
    public void RunIfPoolIsIdle(IThreadPoolWorkItem work)
    {
        if (WaitingOnPool() == 0) Run(work);
        else PoolWork.Shared.Run(work);
    }

    /// <summary>Runs work that may block, such as a caller's continuation.</summary>
    /// <param name="work">The work.</param>
    /// <param name="mayFollow">
    /// Whether the rest of this thread's work is sure not to block. A thread in <see cref="Run"/>'s work then
    /// runs the first such item afterwards, which saves waking another thread.
    /// </param>
    public void RunUserCode(IThreadPoolWorkItem work, bool mayFollow)
    {
        var follows = mayFollow && _current?.TryRunNext(this, work) == true;
        if (!follows) HandOver(new Job(work, MayBlock: true));
    }

    /// <summary>Runs work that may block, if one of these threads is free for it.</summary>
    public bool TryRun(IThreadPoolWorkItem work) => TryHandOver(new Job(work, MayBlock: true));

    private void HandOver(Job job)
    {
        if (!TryHandOver(job)) PoolWork.Shared.Run(job.Work);
    }

    private bool TryHandOver(Job job)
    {
        Worker? idle = null;
        var mayStart = false;
        lock (_gate)
        {
            // The latest one, so that the others can reach their timeout.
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

    private bool TryStart(Job job)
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

    private readonly record struct Job(IThreadPoolWorkItem Work, bool MayBlock);

#pragma warning disable CA1001 // The thread disposes the event when it ends.
    private sealed class Worker(StandbyThreads threads, Job first)
#pragma warning restore CA1001
    {
        // Unlike SemaphoreSlim and Monitor, an event does not spin.
        private readonly AutoResetEvent _woken = new(initialState: false);
        private Job? _next = first;
        private bool _mayBlock;

        public void Wake(Job job)
        {
            _next = job;
            _woken.Set();
        }

        public bool TryRunNext(StandbyThreads caller, IThreadPoolWorkItem work)
        {
            if (caller != threads || _mayBlock || _next is not null) return false;

            _next = new Job(work, MayBlock: true);
            return true;
        }

        public void Run()
        {
            _current = this;
            var empty = ExecutionContext.Capture()!;
            do
            {
                while (_next is not null) RunNext(empty);
            }
            while (threads.AwaitJob(this, _woken));

            _woken.Dispose();
        }

        // As on the pool, a job leaves no async locals and no synchronization context to the next one.
        private void RunNext(ExecutionContext empty)
        {
            (var work, _mayBlock) = _next!.Value;
            _next = null;
            ExecutionContext.Run(empty, static work => ((IThreadPoolWorkItem)work!).Execute(), work);
        }
    }
}
