// Only servers outside of the simulator use this file.
#pragma warning disable RS0030

namespace RaftAkka.Dispatch;

/// <summary>
/// Starts threads of the pool before they are needed. .NET needs two file descriptors to start a thread, and
/// ends the process if the pool cannot. <c>RaftAkka.targets</c> keeps these threads while they are idle.
/// A pool that needs more of them during a shortage still ends the process, and an assembly that fails to
/// load then may stay unavailable until a restart.
/// </summary>
internal static class SpareThreads
{
    private const int Count = 32;

    private static int _starts;

    /// <summary>Guards the pool's limits while the process serves.</summary>
    public static Lock Limits { get; } = new();

    /// <summary>Works once in a process, and leaves the pool's settings as they were.</summary>
    public static void Start()
    {
        if (Interlocked.Increment(ref _starts) > 1) return;

        ThreadPool.GetMinThreads(out var min, out var portsMin);
        if (!ThreadPool.SetMinThreads(Math.Max(min, Count), portsMin)) return;

        // Not a wait for a task, which the pool would answer with further threads.
        var started = new ManualResetEventSlim(false, spinCount: 0);
        for (var n = 0; n < Count; n++) ThreadPool.UnsafeQueueUserWorkItem(_ => started.Wait(), null);
        SpinWait.SpinUntil(() => ThreadPool.ThreadCount >= Count, TimeSpan.FromSeconds(1));
        started.Set();
        ThreadPool.SetMinThreads(min, portsMin);
    }

    /// <summary>
    /// The same, and makes the pool run few threads at once again, which it otherwise learns under load. Only
    /// for a process in which nothing else runs yet: work that blocks its threads would starve for seconds.
    /// </summary>
    public static void StartInOwnProcess()
    {
        if (Volatile.Read(ref _starts) > 0) return;

        Start();
        Rest();
    }

    /// <summary>Makes the pool run only its minimum of threads at once, until it learns otherwise.</summary>
    public static void Rest()
    {
        using var changing = Limits.EnterScope();
        ThreadPool.GetMinThreads(out var min, out _);
        ThreadPool.GetMaxThreads(out var max, out var portsMax);
        ThreadPool.SetMaxThreads(min, portsMax);
        ThreadPool.SetMaxThreads(max, portsMax);
    }

    /// <summary>Lets the pool run all its threads at once again, for work that blocks some.</summary>
    public static void Wake()
    {
        using var changing = Limits.EnterScope();
        ThreadPool.GetMinThreads(out var min, out var portsMin);
        ThreadPool.SetMinThreads(Math.Max(min, ThreadPool.ThreadCount), portsMin);
        ThreadPool.SetMinThreads(min, portsMin);
    }
}
