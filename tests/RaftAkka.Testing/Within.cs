namespace RaftAkka.Testing;

/// <summary>Waits for a condition, with a time limit.</summary>
internal static class Within
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(50);

    /// <summary>Polls until a condition holds, and fails when the time is up.</summary>
    public static async Task<T> Eventually<T>(
        string what, Func<Task<T>> look, Func<T, bool> holds, TimeSpan? deadline = null)
    {
        var limit = deadline ?? Patience.Limit;
        using var timer = new PeriodicTimer(Interval);
        var started = TimeProvider.System.GetTimestamp();
        var seen = await look();
        while (!holds(seen))
        {
            if (TimeProvider.System.GetElapsedTime(started) > limit)
                throw new TimeoutException($"Not within {limit.TotalSeconds} s: {what}. Seen last: {seen}");
            await timer.WaitForNextTickAsync();
            seen = await look();
        }
        return seen;
    }

    /// <summary>The same for a condition that can be checked without waiting.</summary>
    public static Task Eventually(string what, Func<bool> holds, TimeSpan? deadline = null) =>
        Eventually(what, () => Task.FromResult(holds()), seen => seen, deadline);
}
