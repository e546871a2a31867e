using System.Diagnostics;

namespace RaftAkka.Views.Reading;

/// <summary>A wait would block the last thread that the pool may have.</summary>
internal sealed class LastThreadException : InvalidOperationException;

/// <summary>
/// Lets a synchronous query wait without taking a thread from the pool. Raft's server and TLS run there, so
/// threads of the view's own would not get the answer, and would not keep the server alive. The pool replaces
/// only a few blocked threads a second, so each wait raises its minimum while it lasts. Where a setting has
/// fixed that minimum, <c>RaftAkka.Views.targets</c> has the same effect.
/// </summary>
internal static class BlockedThreads
{
    private static readonly Lock Changing = new();

    // The task of each blocked thread.
    private static readonly List<Task> Awaited = [];

    // The minimum that the application has chosen, and the one that this class has left.
    private static int _chosen;
    private static int _left;

    private static int Blocked
    {
        get
        {
            lock (Changing) return Awaited.Count;
        }
    }

    /// <summary>Waits for a task. The timeout needs no other thread.</summary>
    /// <exception cref="TimeoutException">The time has passed.</exception>
    /// <exception cref="LastThreadException">It has not waited.</exception>
    public static T Wait<T>(Task<T> task, TimeSpan timeout)
    {
        if (task.IsCompleted || !Thread.CurrentThread.IsThreadPoolThread)
            return task.Wait(timeout) ? task.Result : throw new TimeoutException();

        var leavesThread = Begin(task);
        try
        {
            if (!leavesThread) throw new LastThreadException();

            return WaitBehindBacklog(task, timeout) ? task.Result : throw new TimeoutException();
        }
        finally
        {
            End(task);
        }
    }

    // In a burst, the view's work is in the pool's queue behind thousands of queries, which each need a new
    // thread first. So a slow query stops its clock until the pool has started the work that is queued by
    // then. It gives up if no more queries begin to wait, because the pool is then stuck for another reason.
    private static bool WaitBehindBacklog(Task task, TimeSpan timeout)
    {
        if (task.Wait(timeout / 10)) return true;

        var rest = timeout - (timeout / 10);
        var backlogEnd = Task.Factory.StartNew(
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

    // Returns whether a thread is left for other work. One whose task has ended is about to be free.
    private static bool Begin(Task task)
    {
        lock (Changing)
        {
            Awaited.Add(task);
            ThreadPool.GetMaxThreads(out var max, out _);
            SetMinimum();
            return Awaited.Count < max || Awaited.Exists(awaited => awaited.IsCompleted);
        }
    }

    private static void End(Task task)
    {
        lock (Changing)
        {
            Awaited.Remove(task);
            SetMinimum();
        }
    }

    private static void SetMinimum()
    {
        ThreadPool.GetMinThreads(out var min, out var portsMin);
        ThreadPool.GetMaxThreads(out var max, out _);
        if (min != _left) _chosen = min;

        var wanted = Math.Min(_chosen + Awaited.Count, max);
        _left = ThreadPool.SetMinThreads(wanted, portsMin) ? wanted : min;
    }
}
