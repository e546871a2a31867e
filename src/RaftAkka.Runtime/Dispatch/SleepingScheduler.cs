using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
// The simulator has its own scheduler.
#pragma warning disable RS0030

namespace RaftAkka.Dispatch;

/// <summary>
/// The scheduler of the actor systems that only RaftAkka uses. Its thread sleeps until the next timer is due.
/// Akka's own wakes several threads at each tick of 10 ms, which is most of an idle server's CPU time.
/// </summary>
/// <remarks>
/// As with Akka's, the end of the actor system runs the remaining timers once. But a repeating timer survives
/// an exception, skips the times that it missed, and may begin late to share its wake-ups with others.
/// <see cref="ApplicationScheduler"/> has Akka's rules.
/// </remarks>
internal sealed class SleepingScheduler : ActionScheduler, IDateTimeOffsetNowTimeProvider, IDisposable
{
    // Akka.Remote's checks and heartbeats, and our checks of files, repeat at multiples of this time.
    private static readonly TimeSpan SharedPhase = TimeSpan.FromMilliseconds(500);

    private readonly HashedWheelTimerScheduler _clocks;
    private readonly TimerThread _timers;
    private readonly TimeSpan _shutdownTimeout;

    public SleepingScheduler(Config config, ILoggingAdapter log)
        : base(config, log)
    {
        // It never gets a timer, so it never starts. It checks the settings, and reads the clocks that
        // Akka shares among all actor systems of a process.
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

    /// <summary>The time of a timer's first run. Only one that repeats slowly is moved.</summary>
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

    // Like a socket's thread, this one runs the actors that never block. Otherwise each heartbeat wakes a
    // second thread, which wakes this one again to set the next timer. But a server whose pool is starved
    // must fall silent; see StandbyThreads.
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
