namespace RaftAkka.Views.Reading;

/// <summary>
/// Lets a synchronous query wait without taking a thread from the pool. The view, the journal's client, its
/// sockets and its server all run there, and the pool replaces only a few blocked threads a second. So each
/// wait raises the pool's minimum by one while it lasts. .NET refuses that if the application's runtime
/// configuration fixes the minimum.
/// </summary>
internal static class BlockedThreads
{
    private static readonly Lock Changing = new();

    private static int _blocked;

    // The minimum that the application has chosen, and the one that this class has left.
    private static int _chosen;
    private static int _left;

    /// <summary>Waits for a task. The timeout needs no other thread.</summary>
    /// <exception cref="TimeoutException">The time has passed.</exception>
    public static T Wait<T>(Task<T> task, TimeSpan timeout)
    {
        var blocksPool = !task.IsCompleted && Thread.CurrentThread.IsThreadPoolThread;
        if (blocksPool) Count(1);
        try
        {
            return task.Wait(timeout) ? task.Result : throw new TimeoutException();
        }
        finally
        {
            if (blocksPool) Count(-1);
        }
    }

    private static void Count(int change)
    {
        lock (Changing)
        {
            ThreadPool.GetMinThreads(out var min, out var portsMin);
            ThreadPool.GetMaxThreads(out var max, out _);
            if (min != _left) _chosen = min;

            _blocked += change;
            var wanted = Math.Min(_chosen + _blocked, max);
            _left = ThreadPool.SetMinThreads(wanted, portsMin) ? wanted : min;
        }
    }
}
