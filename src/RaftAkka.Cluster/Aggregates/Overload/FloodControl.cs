using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Dispatch;

namespace RaftAkka.Cluster.Aggregates.Overload;

/// <summary>
/// Keeps accepted calls going while a process refuses a flood of others. An aggregate and the journal's
/// machine each work on one thread. They would wait behind the flood in the pool's queue, and then share the
/// cores with all <see cref="SpareThreads"/>. Thread-safe.
/// </summary>
/// <param name="ahead">Runs work ahead of the pool's queue.</param>
/// <param name="pause">Blocks for one step.</param>
/// <param name="restThreads">Lets few of the pool's threads run.</param>
/// <param name="wakeThreads">
/// Undoes that. .NET ignores it while a thread of the pool blocks for a task, and then adds threads at its
/// own pace.
/// </param>
internal sealed class FloodControl(PoolWork ahead, Action pause, Action restThreads, Action wakeThreads)
    : IThreadPoolWorkItem
{
    /// <summary>So many refusals in one step are a flood.</summary>
    public const int RefusalsMin = 100;

    /// <summary>
    /// A flood ends after so many steps in a row with fewer refusals, such as when the few threads block. One
    /// is not enough, because a garbage collection or a batch of accepted work can fill a step.
    /// </summary>
    public const int CalmSteps = 4;

    /// <summary>
    /// All threads run in the last two of so many flooded steps. Handlers that block briefly are slow on few
    /// threads, and the refusals that this causes would otherwise never end.
    /// </summary>
    public const int Cycle = 16;

    private readonly StandbyThreads _watcher =
        new(threadsMax: 1, TimeSpan.FromSeconds(5)) { Name = "raft-flood" };

    private long _refusals;
    private volatile bool _isFlooded;

    // Handlers may block, so they do not get the relief threads of Raft's own work.
    public static FloodControl Shared { get; } = new(
        new PoolWork(static (work, preferLocal) => ThreadPool.UnsafeQueueUserWorkItem(work, preferLocal)),
        static () => Thread.Sleep(250), SpareThreads.Rest, SpareThreads.Wake);

    /// <summary>Runs the work of aggregates on .NET's pool, and ahead of a flood.</summary>
    public static WorkScheduler Scheduler { get; } = new(TimeProvider.System, Shared.Post, Random.Shared);

    public void OnRefusal()
    {
        if (Interlocked.Increment(ref _refusals) % RefusalsMin == 0) _watcher.TryRun(this);
    }

    /// <summary>Runs an action later. A thread of the pool takes its own work before new requests.</summary>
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
