using Akka.Actor;
using Akka.Event;
// The simulator has its own scheduler.
#pragma warning disable RS0030

namespace RaftAkka.Dispatch;

/// <summary>
/// Runs a scheduler's timers, and sleeps until the next one is due. Due times are rounded up to a tick, so
/// that timers that are close together share a wake-up.
/// </summary>
/// <param name="clock">The clock that due times refer to.</param>
/// <param name="tick">The time between two ticks.</param>
/// <param name="log">Gets the exceptions of actions.</param>
/// <param name="onEnd">Gets the remaining timers after <see cref="Stop"/>, on the timers' thread.</param>
internal sealed class TimerThread(
    ITimeProvider clock, TimeSpan tick, ILoggingAdapter log, Action<List<Action>> onEnd)
{
    /// <summary>
    /// The cap on delays. A longer delay would be no different, but could overflow the due time.
    /// </summary>
    public static readonly TimeSpan DelayMax = TimeSpan.FromDays(100 * 365);

    private static readonly TimeSpan SleepMax = TimeSpan.FromHours(1);

    [ThreadStatic]
    private static bool _isCurrent;

    private readonly object _changing = new();
    private readonly TimerHeap _timers = new();
    private Thread? _thread;
    private TimeSpan _sleepsUntil;   // Zero while the thread is awake.
    private bool _isStopped;

    /// <summary>Whether the caller runs on a timer thread, where blocking would stall all timers.</summary>
    public static bool IsCurrent => _isCurrent;

    /// <summary>Whether all actions see the culture and the other async locals of the first caller.</summary>
    public bool InheritsContext { get; init; }

    /// <exception cref="SchedulerException">The thread was stopped.</exception>
    public void Add(TimeSpan due, TimeSpan? interval, Action action, ICancelable? cancelable)
    {
        lock (_changing)
        {
            if (_isStopped) throw new SchedulerException("The actor system has ended, and takes no timer.");

            _thread ??= StartThread();
            _timers.Add(due, interval, action, cancelable);
            if (TickFrom(due) >= _sleepsUntil) return;

            _sleepsUntil = TimeSpan.Zero;
            Monitor.Pulse(_changing);
        }
    }

    /// <summary>Lets the running action schedule its next run, even after <see cref="Stop"/>.</summary>
    public void Repeat(TimeSpan due, Action action, ICancelable? cancelable)
    {
        lock (_changing) _timers.Add(due, interval: null, action, cancelable);
    }

    /// <summary>Refuses further timers, and waits for the thread's end.</summary>
    /// <returns>False if an action still runs.</returns>
    public bool Stop(TimeSpan timeout)
    {
        lock (_changing)
        {
            _isStopped = true;
            Monitor.Pulse(_changing);
        }

        return _thread is null || (Thread.CurrentThread != _thread && _thread.Join(timeout));
    }

    // The thread starts with the first timer, not in the constructor, because Akka does not dispose the
    // scheduler if it fails to create the actor system.
    private Thread StartThread()
    {
        var thread = new Thread(RunTimers) { IsBackground = true, Name = "raft-timers" };
        if (InheritsContext) thread.Start();
        else thread.UnsafeStart();
        return thread;
    }

    private void RunTimers()
    {
        _isCurrent = true;

        // An action begins without a run queue, so it may wait for the actors that it sends messages to.
        while (AwaitDue() is { } action) Delays.RunLogged(action, log);

        // Nothing can add a timer any more.
        onEnd(_timers.TakeAll());
    }

    private Action? AwaitDue()
    {
        lock (_changing)
        {
            while (!_isStopped)
            {
                var now = clock.HighResMonotonicClock;
                if (_timers.TakeDue(TickUpTo(now)) is { } action) return action;

                var latest = now + SleepMax;
                _sleepsUntil = TickFrom(_timers.NextDue() is { } due && due < latest ? due : latest);
                Monitor.Wait(_changing, (int)Math.Ceiling((_sleepsUntil - now).TotalMilliseconds));
                _sleepsUntil = TimeSpan.Zero;
            }

            return null;
        }
    }

    private TimeSpan TickUpTo(TimeSpan time) => new(time.Ticks - (time.Ticks % tick.Ticks));

    private TimeSpan TickFrom(TimeSpan time) => TickUpTo(time + tick - new TimeSpan(1));
}
