using RaftAkka.Dispatch;

namespace RaftAkka.Views.Following;

/// <summary>
/// Moves a view's work to another thread. After a call to the journal, a view continues on the client's
/// thread, which has to complete the application's other calls next. No step here queues behind the
/// synchronous queries that wait for the view.
/// </summary>
internal static class ViewThreads
{
    /// <summary>Ends in a new work item of the pool after the delay, even if that is zero.</summary>
    public static async Task DelayAsync(TimeSpan delay, CancellationToken token)
    {
        await Task.Delay(delay, token).ConfigureAwait(false);
        await PoolWork.Shared.Yield(preferLocal: true);
    }

    /// <summary>Runs work in a new work item of the pool.</summary>
    public static void Queue(Action work) => PoolWork.Shared.Run(work, preferLocal: true);

    /// <summary>Runs work that blocks for seconds on a thread of its own.</summary>
    public static Task RunLongAsync(Action work) => Task.Factory.StartNew(
        work, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
}
