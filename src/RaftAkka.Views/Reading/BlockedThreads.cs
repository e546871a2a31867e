using System.Diagnostics;
using RaftAkka.Dispatch;

namespace RaftAkka.Views.Reading;

/// <summary>A wait would block the last thread that the pool may have.</summary>
/// <param name="blocked">The number of threads that wait already.</param>
/// <param name="limit">Says what limits the pool.</param>
internal sealed class LastThreadException(int blocked, string limit) : InvalidOperationException
{
    public int Blocked => blocked;

    public string Limit => limit;
}

/// <summary>
/// Lets a synchronous query wait without starving the process. Its answer is <see cref="PoolWork"/>, which
/// needs no free thread of the pool. But the application's own work needs one, and the pool replaces only a
/// few blocked threads a second, so each wait raises the pool's minimum while it lasts.
/// </summary>
/// <remarks>
/// While answers are quick, a few threads get through a burst sooner than thousands, whose starts and stacks
/// cost more than their queries. Each slow wait lets more threads be replaced, so that soon all are: the view
/// may be stuck, or wait for the pool after all, as in a handler's own <c>await</c> or for a new connection.
/// </remarks>
internal static class BlockedThreads
{
    private const int ReplacedAtOnce = 64;
    private const int ReplacedPerSlowWait = 3;

    // A pool with a fixed minimum still adds four threads a second, so it soon starts this many items.
    private const int ShortBacklog = 16;

    private static readonly TimeSpan QuickTime = TimeSpan.FromMilliseconds(500);

    // The other half is for the rest of the process, and for the threads that the pool adds by itself.
    private static readonly long? SystemMax = ThreadPool.ThreadCount + (new ThreadLimits("/").Free() / 2);

    private static readonly Lock Changing = SpareThreads.Limits;
    private static readonly List<Waiter> Waiters = [];

    // The minimum that the application has chosen, and the one that this class has left.
    private static int _chosen;
    private static int _left;

    private static int Blocked
    {
        get
        {
            lock (Changing) return Waiters.Count;
        }
    }

    private static int Slow => Waiters.Count(waiter => waiter.IsSlow && !waiter.Task.IsCompleted);

    // The application's items in the pool's queue.
    private static long Backlog => ThreadPool.PendingWorkItemCount - PoolWork.Shared.Queued
        - Waiters.Count(waiter => waiter.BacklogEnd is { IsCompleted: false });

    /// <summary>Waits for a task. The timeout needs no other thread.</summary>
    /// <exception cref="TimeoutException">The time has passed.</exception>
    /// <exception cref="LastThreadException">It has left its thread to the pool's other work.</exception>
    public static T Wait<T>(Task<T> task, TimeSpan timeout)
    {
        if (task.IsCompleted) return task.Result;

        using var blocking = PoolWork.Shared.Block();
        var isInPool = Thread.CurrentThread.IsThreadPoolThread;
        var hasEnded = isInPool ? WaitInPool(task, timeout) : task.Wait(timeout);
        return hasEnded ? task.Result : throw new TimeoutException();
    }

    private static bool WaitInPool(Task task, TimeSpan timeout)
    {
        var waiter = new Waiter(task);
        lock (Changing) Waiters.Add(waiter);
        try
        {
            ReplaceOrRefuse(waiter);
            if (timeout <= QuickTime) return task.Wait(timeout);
            if (task.Wait(QuickTime)) return true;

            waiter.IsSlow = true;
            ReplaceOrRefuse(waiter);
            return WaitBehindBacklog(waiter, timeout - QuickTime);
        }
        finally
        {
            lock (Changing)
            {
                Waiters.Remove(waiter);
                SetMinimum();
            }
        }
    }

    // The view may wait for work in the pool's queue behind thousands of queries, which each need a new
    // thread first. So a slow query stops its clock until the pool has started the work that is queued by
    // then. It gives up if no more queries begin to wait, because the pool is then stuck for another reason.
    private static bool WaitBehindBacklog(Waiter waiter, TimeSpan rest)
    {
        var task = waiter.Task;
        var backlogEnd = waiter.BacklogEnd = Task.Factory.StartNew(
            Stopwatch.GetTimestamp, CancellationToken.None, TaskCreationOptions.PreferFairness,
            TaskScheduler.Default);
        for (var left = rest; left > TimeSpan.Zero;)
        {
            var before = Blocked;
            if (task.Wait(left)) return true;

            if (backlogEnd.IsCompleted) left = rest - Stopwatch.GetElapsedTime(backlogEnd.Result);
            else if (Blocked <= before) break;
        }

        return false;
    }

    // A thread whose task has ended is about to be free.
    private static void ReplaceOrRefuse(Waiter waiter)
    {
        lock (Changing)
        {
            var limit = SetMinimum();
            if (Waiters.Count < limit.Threads || Slow == 0 || Waiters.Exists(one => one.Task.IsCompleted))
                return;

            // The next one that is slow must already count this thread as free.
            Waiters.Remove(waiter);

            // Without a slow one, the next query would take this thread, and all would be blocked again.
            if (Slow == 0 && Waiters is [var oldest, ..]) oldest.IsSlow = true;
            throw new LastThreadException(Waiters.Count, limit.Cause);
        }
    }

    private static PoolLimit SetMinimum()
    {
        ThreadPool.GetMinThreads(out var min, out var portsMin);
        ThreadPool.GetMaxThreads(out var max, out _);
        if (min != _left) _chosen = min;

        var limit = SystemMax < max
            ? new PoolLimit((int)Math.Max(SystemMax.Value, _chosen), "the system limits its threads")
            : new PoolLimit(max, "it is at its maximum");
        var replaced = Math.Min(Waiters.Count, ReplacedAtOnce + (ReplacedPerSlowWait * Slow));
        var wanted = Math.Min(_chosen + replaced, limit.Threads);
        var isSet = ThreadPool.SetMinThreads(wanted, portsMin);
        _left = isSet ? wanted : min;
        return isSet || Backlog <= ShortBacklog
            ? limit
            : new PoolLimit(Math.Max(min, ThreadPool.ThreadCount), "a setting has fixed its minimum");
    }

    private readonly record struct PoolLimit(int Threads, string Cause);

    private sealed class Waiter(Task task)
    {
        public Task Task => task;

        public bool IsSlow { get; set; }

        public Task<long>? BacklogEnd { get; set; }
    }
}
