using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Dispatch;

namespace RaftAkka.Cluster.Aggregates.Overload;

/// <summary>
/// Keeps accepted calls moving while the process refuses a flood of other calls. An aggregate and the
/// journal's state machine are each single-threaded. Without this class, they would wait behind the flood in
/// the thread pool's queue, and compete for the cores with all <see cref="SpareThreads"/>. Thread-safe.
/// </summary>
/// <param name="ahead">Runs work ahead of the pool's queue.</param>
/// <param name="pause">Blocks for one step, which is the interval at which refusals are counted.</param>
/// <param name="restThreads">Limits the pool to a few running threads.</param>
/// <param name="wakeThreads">
/// Lifts that limit. .NET ignores the call while a pool thread is blocked on a task, and then adds threads at
/// its own pace.
/// </param>
internal sealed class FloodControl(PoolWork ahead, Action pause, Action restThreads, Action wakeThreads)
    : IThreadPoolWorkItem
{
    /// <summary>The number of refusals in one step that counts as a flood.</summary>
    public const int RefusalsMin = 100;

    /// <summary>
    /// A flood ends after this many consecutive steps with fewer refusals, e.g. when the few running threads
    /// block. One step is not enough, because a garbage collection or a batch of accepted work can fill a
    /// step.
    /// </summary>
    public const int CalmSteps = 4;

    /// <summary>
    /// In each cycle of this many flooded steps, the last two run on all threads. Handlers that block briefly
    /// are slow on few threads, and the refusals that this causes would otherwise never end.
    /// </summary>
    public const int Cycle = 16;

    private readonly StandbyThreads _watcher =
        new(threadsMax: 1, TimeSpan.FromSeconds(5)) { Name = "raft-flood" };

    private long _refusals;
    private volatile bool _isFlooded;

    // Uses its own PoolWork: handlers may block, so they must not occupy the relief threads for Raft's work.
    public static FloodControl Shared { get; } = new(
        new PoolWork(static (work, preferLocal) => ThreadPool.UnsafeQueueUserWorkItem(work, preferLocal)),
        static () => Thread.Sleep(250), SpareThreads.Rest, SpareThreads.Wake);

    /// <summary>Runs the work of aggregates on .NET's thread pool, with priority during a flood.</summary>
    public static WorkScheduler Scheduler { get; } = new(TimeProvider.System, Shared.Post, Random.Shared);

    public void OnRefusal()
    {
        if (Interlocked.Increment(ref _refusals) % RefusalsMin == 0) _watcher.TryRun(this);
    }

    /// <summary>
    /// Queues an action. On a pool thread it goes to the local queue, which runs before new requests.
    /// </summary>
    public void Post(Action action)
    {
        if (_isFlooded && !Thread.CurrentThread.IsThreadPoolThread) ahead.Run(action);
        else ThreadPool.UnsafeQueueUserWorkItem(static run => run(), action, preferLocal: true);
    }

    void IThreadPoolWorkItem.Execute()
    {
        if (!IsNextStepFlooded()) return;

        using var relief = ahead.Block();
        _isFlooded = true;
        for (var (flooded, calm) = (0L, 0); calm < CalmSteps;)
        {
            (flooded % Cycle < Cycle - 2 ? restThreads : wakeThreads)();
            (flooded, calm) = IsNextStepFlooded() ? (flooded + 1, 0) : (flooded, calm + 1);
        }

        _isFlooded = false;
        wakeThreads();
    }

    private bool IsNextStepFlooded()
    {
        var before = Interlocked.Read(ref _refusals);
        pause();
        return Interlocked.Read(ref _refusals) - before >= RefusalsMin;
    }
}
