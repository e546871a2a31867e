using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
// The simulator has its own scheduler.
#pragma warning disable RS0030

namespace RaftAkka.Dispatch;

/// <summary>
/// The scheduler of the actor systems that only RaftAkka uses. Its thread sleeps until the next timer is due.
/// Akka's scheduler wakes several threads every 10 ms, which would be most of an idle server's CPU time.
/// </summary>
/// <remarks>
/// Like Akka's scheduler, it runs the remaining timers once when the actor system terminates. Unlike in Akka,
/// a repeating timer survives an exception, skips missed runs, and may start late to share its wake-ups with
/// other timers. <see cref="ApplicationScheduler"/> follows Akka's rules instead.
/// </remarks>
internal sealed class SleepingScheduler : ActionScheduler, IDateTimeOffsetNowTimeProvider, IDisposable
{
    // Akka.Remote's checks and heartbeats, and RaftAkka's file checks, repeat at multiples of this interval.
    private static readonly TimeSpan SharedPhase = TimeSpan.FromMilliseconds(500);

    private readonly HashedWheelTimerScheduler _clocks;
    private readonly TimerThread _timers;
    private readonly TimeSpan _shutdownTimeout;

    public SleepingScheduler(Config config, ILoggingAdapter log)
        : base(config, log)
    {
        // Akka's scheduler is used only to validate the settings and to read the clocks that Akka shares
        // among all actor systems of a process. It never gets a timer, so it never starts.
        _clocks = new HashedWheelTimerScheduler(config, log);
        _timers = new TimerThread(
            _clocks, config.GetTimeSpan("akka.scheduler.tick-duration"), log,
            onEnd: remaining => remaining.ForEach(action => Delays.RunLogged(action, log)));
        _shutdownTimeout = config.GetTimeSpan("akka.scheduler.shutdown-timeout");
    }

    /// <summary>Counts the work items that wait for a thread of the pool.</summary>
    public Func<long> WaitingOnPool { get; init; } = static () => ThreadPool.PendingWorkItemCount;

    public override TimeSpan MonotonicClock => _clocks.MonotonicClock;

    public override TimeSpan HighResMonotonicClock => _clocks.HighResMonotonicClock;

    protected override DateTimeOffset TimeNow => DateTimeOffset.UtcNow;

    /// <summary>
    /// The time of a timer's first run. If the timer repeats at <c>SharedPhase</c> or slower, the time is
    /// rounded up to a multiple of it, so that such timers share wake-ups.
    /// </summary>
    public static TimeSpan FirstRun(TimeSpan due, TimeSpan? interval) => interval >= SharedPhase
        ? new TimeSpan((due.Ticks + SharedPhase.Ticks - 1) / SharedPhase.Ticks * SharedPhase.Ticks)
        : due;

    public void Dispose()
    {
        _timers.Stop(_shutdownTimeout);
        _clocks.Dispose();
    }

    protected override void Schedule(
        TimeSpan delay, TimeSpan? interval, Action action, ICancelable? cancelable)
    {
        var max = TimerThread.DelayMax;
        var due = HighResMonotonicClock + (delay > max ? max : delay);
        _timers.Add(FirstRun(due, interval), interval > max ? max : interval, action, cancelable);
    }

    // Runs non-blocking actors on the timer thread, as a socket thread does. Otherwise each heartbeat would
    // wake a second thread, which would wake this one again to set the next timer. It does so only while the
    // pool is idle, because a server whose pool is starved must stop responding; see StandbyThreads.
    protected override void Deliver(ICanTell receiver, object message, IActorRef sender)
    {
        var actors = WaitingOnPool() == 0 ? RunQueue.TryEnter() : null;
        try
        {
            receiver.Tell(message, sender);
        }
        finally
        {
            actors?.Drain();
        }
    }
}
