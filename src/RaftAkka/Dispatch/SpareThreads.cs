// Only servers outside of the simulator use this file.
#pragma warning disable RS0030

namespace RaftAkka.Dispatch;

/// <summary>
/// Starts threads of the pool before they are needed. .NET needs two file descriptors to start a thread, and
/// ends the process if the pool cannot. <c>RaftAkka.targets</c> keeps these threads while they are idle.
/// </summary>
internal static class SpareThreads
{
    private const int Count = 32;

    private static int _starts;

    /// <summary>Works once in a process, and leaves the pool's settings as they were.</summary>
    public static void Start()
    {
        if (Interlocked.Increment(ref _starts) > 1) return;

        ThreadPool.GetMinThreads(out var min, out var portsMin);
        ThreadPool.GetMaxThreads(out var max, out var portsMax);
        if (!ThreadPool.SetMinThreads(Math.Max(min, Count), portsMin)) return;

        var started = new TaskCompletionSource();
        for (var n = 0; n < Count; n++) ThreadPool.UnsafeQueueUserWorkItem(_ => started.Task.Wait(), null);
        SpinWait.SpinUntil(() => ThreadPool.ThreadCount >= Count, TimeSpan.FromSeconds(1));
        started.SetResult();
        ThreadPool.SetMinThreads(min, portsMin);

        // Only a lower maximum makes the pool use fewer threads at once again.
        ThreadPool.SetMaxThreads(min, portsMax);
        ThreadPool.SetMaxThreads(max, portsMax);
    }
}
