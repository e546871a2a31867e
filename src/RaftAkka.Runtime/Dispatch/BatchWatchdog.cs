using System.Collections.Concurrent;
// The watchdog measures how long real threads take, so the simulator's time is of no use.
#pragma warning disable RS0030

namespace RaftAkka.Dispatch;

/// <summary>
/// Calls back one to two milliseconds after <see cref="Watch"/>. While it has anything to watch, its thread
/// wakes once a millisecond, so watching wakes no thread. .NET's and Akka's timers are too coarse for that.
/// </summary>
internal sealed class BatchWatchdog : IThreadPoolWorkItem
{
    // Two, as the next run may start while the last one ends.
    private readonly StandbyThreads _threads = new(threadsMax: 2, TimeSpan.FromSeconds(5));
    private readonly ConcurrentQueue<IWatched> _watched = new();
    private int _count;

    /// <summary>Work that needs other threads if it takes too long.</summary>
    public interface IWatched
    {
        /// <summary>Called once, also if the work has ended. Must not block.</summary>
        void OnTimeUp();
    }

    public static BatchWatchdog Shared { get; } = new();

    public void Watch(IWatched work)
    {
        // A thread on Windows sleeps for 15 ms at least, which is too long to wait for a blocked one.
        if (OperatingSystem.IsWindows())
        {
            work.OnTimeUp();
            return;
        }

        _watched.Enqueue(work);
        if (Interlocked.Increment(ref _count) == 1) _threads.Run(this);
    }

    void IThreadPoolWorkItem.Execute()
    {
        int due;
        do
        {
            due = Volatile.Read(ref _count);
            Thread.Sleep(1);
            for (var left = due; left > 0 && _watched.TryDequeue(out var work); left--) work.OnTimeUp();
        }
        while (Interlocked.Add(ref _count, -due) > 0);
    }
}
