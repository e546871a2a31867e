namespace RaftAkka.Testing.Harness;

/// <summary>Lets a campaign or a benchmark take samples while a task runs.</summary>
internal static class RunningTasks
{
    /// <summary>Waits for up to a time, and returns whether the task still runs.</summary>
    public static async Task<bool> OutlastsAsync(this Task task, TimeSpan time)
    {
        await task.WaitAsync(time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return !task.IsCompleted;
    }
}
