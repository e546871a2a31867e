using System.Diagnostics;

namespace RaftAkka.Views.Reading;

/// <summary>
/// Lets a synchronous query wait without taking a thread from the pool. The answer needs the pool: the
/// application's handler runs there, and so do TLS and the state machine of the journal's server. And the
/// pool replaces only a few blocked threads a second. So each wait raises the pool's minimum while it lasts.
/// Where a project has fixed that minimum, <c>RaftAkka.Views.targets</c> has the same effect.
/// </summary>
internal static class BlockedThreads
{
    private const string ThreadsWithoutDelay =
        "System.Threading.ThreadPool.Blocking.ThreadsToAddWithoutDelay_ProcCountFactor";

    private static readonly Lock Changing = new();

    private static int _blocked;

    // The minimum that the application has chosen, and the one that this class has left.
    private static int _chosen;
    private static int _left;

    /// <summary>Waits for a task. The timeout needs no other thread.</summary>
    /// <exception cref="TimeoutException">The time has passed.</exception>
    public static T Wait<T>(Task<T> task, TimeSpan timeout)
    {
        if (task.IsCompleted || !Thread.CurrentThread.IsThreadPoolThread)
            return task.Wait(timeout) ? task.Result : throw new TimeoutException();

        var isReplaced = Count(1) || AppContext.GetData(ThreadsWithoutDelay) is not null;
        try
        {
            var hasEnded = isReplaced ? WaitBehindBacklog(task, timeout) : task.Wait(timeout);
            return hasEnded ? task.Result : throw new TimeoutException();
        }
        finally
        {
            Count(-1);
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
            var before = Volatile.Read(ref _blocked);
            if (task.Wait(left)) return true;

            if (backlogEnd.IsCompleted) left = rest - Stopwatch.GetElapsedTime(backlogEnd.Result);
            else if (Volatile.Read(ref _blocked) <= before) break;
        }

        return false;
    }

    // Returns whether the pool has taken the new minimum.
    private static bool Count(int change)
    {
        lock (Changing)
        {
            ThreadPool.GetMinThreads(out var min, out var portsMin);
            ThreadPool.GetMaxThreads(out var max, out _);
            if (min != _left) _chosen = min;

            _blocked += change;
            var wanted = Math.Min(_chosen + _blocked, max);
            _left = ThreadPool.SetMinThreads(wanted, portsMin) ? wanted : min;
            return _left == wanted;
        }
    }
}
