namespace RaftAkka.Hosting.Runtime;

/// <summary>
/// Periodic timers that tick at the multiples of their period, so that those of a process share a wake-up.
/// Waking the threads costs an idle process more than the work of a tick.
/// </summary>
internal static class AlignedTimer
{
    /// <summary>Its first tick comes after at most one period.</summary>
    public static PeriodicTimer Every(TimeSpan period) => new(period, new Aligning());

    /// <summary>The time from now to the next multiple of a period; never zero.</summary>
    public static TimeSpan UntilNext(TimeSpan period, TimeSpan now) =>
        new(period.Ticks - (now.Ticks % period.Ticks));

    // .NET's timers count their times by TickCount64, and a periodic one keeps its phase.
    private sealed class Aligning : TimeProvider
    {
        public override ITimer CreateTimer(
            TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            var now = TimeSpan.FromMilliseconds(Environment.TickCount64);
            return base.CreateTimer(callback, state, UntilNext(period, now), period);
        }
    }
}
