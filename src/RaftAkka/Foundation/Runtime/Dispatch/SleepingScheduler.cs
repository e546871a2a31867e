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
/// As with Akka's, a timer runs at the first tick from its time on, so that close timers share a wake-up, and
/// the end of the actor system runs the remaining timers once.
/// </remarks>
internal sealed class SleepingScheduler : ActionScheduler, IDateTimeOffsetNowTimeProvider, IDisposable
{
    private static readonly TimeSpan SleepMax = TimeSpan.FromHours(1);
    private static readonly TimeSpan DelayMax = TimeSpan.FromDays(100 * 365);

    private readonly object _changing = new();
    private readonly TimerHeap _timers = new();
    private readonly HashedWheelTimerScheduler _clocks;
    private readonly TimeSpan _tick;
    private readonly TimeSpan _shutdownTimeout;
    private Thread? _thread;
    private TimeSpan _sleepsUntil;   // Zero while the thread is awake.
    private bool _isDisposed;

    public SleepingScheduler(Config config, ILoggingAdapter log)
        : base(config, log)
    {
        // It never gets a timer, so it never starts. It checks the settings, and reads the clocks that
        // Akka shares among all actor systems of a process.
        _clocks = new HashedWheelTimerScheduler(config, log);
        _tick = config.GetTimeSpan("akka.scheduler.tick-duration");
        _shutdownTimeout = config.GetTimeSpan("akka.scheduler.shutdown-timeout");
    }

    public override TimeSpan MonotonicClock => _clocks.MonotonicClock;

    public override TimeSpan HighResMonotonicClock => _clocks.HighResMonotonicClock;

    protected override DateTimeOffset TimeNow => DateTimeOffset.UtcNow;

    public void Dispose()
    {
        lock (_changing)
        {
            _isDisposed = true;
            Monitor.Pulse(_changing);
        }

        if (Thread.CurrentThread != _thread) _thread?.Join(_shutdownTimeout);
        _clocks.Dispose();
    }

    protected override void Schedule(
        TimeSpan delay, TimeSpan? interval, Action action, ICancelable? cancelable)
    {
        var due = HighResMonotonicClock + (delay > DelayMax ? DelayMax : delay);
        lock (_changing)
        {
            if (_isDisposed) throw new SchedulerException("The actor system has ended, and takes no timer.");

            _thread ??= StartThread();
            _timers.Add(due, interval > DelayMax ? DelayMax : interval, action, cancelable);
            if (TickFrom(due) >= _sleepsUntil) return;

            _sleepsUntil = TimeSpan.Zero;
            Monitor.Pulse(_changing);
        }
    }

    // Not in the constructor: Akka does not dispose the scheduler of an actor system that it cannot create.
    private Thread StartThread()
    {
        var thread = new Thread(RunTimers) { IsBackground = true, Name = "raft-timers" };
        thread.UnsafeStart();
        return thread;
    }

    private void RunTimers()
    {
        // This thread has no run queue, so an action may wait for the actors that it sends messages to.
        while (AwaitDue() is { } action) Delays.RunLogged(action, Log);

        // Nothing can add a timer any more.
        foreach (var remaining in _timers.TakeAll()) Delays.RunLogged(remaining, Log);
    }

    private Action? AwaitDue()
    {
        lock (_changing)
        {
            while (!_isDisposed)
            {
                var now = HighResMonotonicClock;
                if (_timers.TakeDue(TickUpTo(now)) is { } action) return action;

                var latest = now + SleepMax;
                _sleepsUntil = TickFrom(_timers.NextDue() is { } due && due < latest ? due : latest);
                Monitor.Wait(_changing, (int)Math.Ceiling((_sleepsUntil - now).TotalMilliseconds));
                _sleepsUntil = TimeSpan.Zero;
            }

            return null;
        }
    }

    private TimeSpan TickUpTo(TimeSpan time) => new(time.Ticks - (time.Ticks % _tick.Ticks));

    private TimeSpan TickFrom(TimeSpan time) => TickUpTo(time + _tick - new TimeSpan(1));
}
