namespace RaftAkka.Hosting.Runtime;

/// <summary>
/// Paces a loop that checks timeouts: four ticks a second while work is open, and otherwise one. Waking the
/// threads costs an idle process more than the work of a tick. So ticks also fall on the multiples of their
/// interval, where the loops of a process share a wake-up.
/// </summary>
internal sealed class TickTimer(TimeProvider clock)
{
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);
    public static readonly TimeSpan IdleInterval = TimeSpan.FromSeconds(1);

    private TaskCompletionSource _woken = NewSignal();

    /// <summary>The time by which .NET's timers count.</summary>
    public Func<long> Milliseconds { get; init; } = static () => Environment.TickCount64;

    /// <summary>The time from now to the next multiple of an interval; never zero.</summary>
    public static TimeSpan UntilNext(TimeSpan interval, long nowMilliseconds) =>
        interval - new TimeSpan(nowMilliseconds * TimeSpan.TicksPerMillisecond % interval.Ticks);

    /// <summary>
    /// Brings the next tick within <see cref="Interval"/>. Call it on any thread once a tick would find new
    /// work, and in each tick that leaves work open.
    /// </summary>
    public void Wake() => Volatile.Read(ref _woken).TrySetResult();

    /// <summary>Forgets the calls of <see cref="Wake"/>, and says whether there were any.</summary>
    public bool TakeWake() => Interlocked.Exchange(ref _woken, NewSignal()).Task.IsCompleted;

    /// <summary>Waits for the next tick. Only for one loop.</summary>
    public async Task NextAsync()
    {
        var woken = _woken.Task;
        if (!woken.IsCompleted) await Task.WhenAny(woken, DelayAsync(IdleInterval)).ConfigureAwait(false);
        if (!woken.IsCompleted) return;

        await DelayAsync(Interval).ConfigureAwait(false);

        // Before the tick, which finds the work of all earlier calls.
        TakeWake();
    }

    // Callers of Wake hold locks.
    private static TaskCompletionSource NewSignal() =>
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    private Task DelayAsync(TimeSpan interval) => Task.Delay(UntilNext(interval, Milliseconds()), clock);
}
