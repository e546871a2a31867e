namespace RaftAkka.Hosting.Runtime;

/// <summary>
/// Paces a loop that checks timeouts: four ticks a second while work is pending, and otherwise one. Waking
/// threads costs an idle process more than the work of a tick. So ticks are also aligned to multiples of
/// their interval, which lets all loops of a process share one wake-up.
/// </summary>
internal sealed class TickTimer(TimeProvider clock)
{
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);
    public static readonly TimeSpan IdleInterval = TimeSpan.FromSeconds(1);

    private TaskCompletionSource _woken = NewSignal();

    /// <summary>The clock that .NET's timers use.</summary>
    public Func<long> Milliseconds { get; init; } = static () => Environment.TickCount64;

    /// <summary>The time from now to the next multiple of an interval; never zero.</summary>
    public static TimeSpan UntilNext(TimeSpan interval, long nowMilliseconds) =>
        interval - new TimeSpan(nowMilliseconds * TimeSpan.TicksPerMillisecond % interval.Ticks);

    /// <summary>
    /// Makes the next tick occur within <see cref="Interval"/>. Call it on any thread once a tick would find
    /// new work, and in each tick that leaves work pending.
    /// </summary>
    public void Wake() => Volatile.Read(ref _woken).TrySetResult();

    /// <summary>Clears the pending calls of <see cref="Wake"/>, and returns whether there were any.</summary>
    public bool TakeWake() => Interlocked.Exchange(ref _woken, NewSignal()).Task.IsCompleted;

    /// <summary>Waits for the next tick. Only one loop may call this.</summary>
    public async Task NextAsync()
    {
        var woken = _woken.Task;
        if (!woken.IsCompleted) await Task.WhenAny(woken, DelayAsync(IdleInterval)).ConfigureAwait(false);
        if (!woken.IsCompleted) return;

        await DelayAsync(Interval).ConfigureAwait(false);

        // Clear the signal before the tick, which will find the work of all earlier calls of Wake.
        TakeWake();
    }

    // Continuations run asynchronously, because callers of Wake hold locks.
    private static TaskCompletionSource NewSignal() =>
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    private Task DelayAsync(TimeSpan interval) => Task.Delay(UntilNext(interval, Milliseconds()), clock);
}
