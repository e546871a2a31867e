using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using Akka.Event;
using RaftAkka.AkkaInternals;
using RaftAkka.Telemetry;
// The simulator has its own scheduler.
#pragma warning disable RS0030

namespace RaftAkka.Dispatch;

/// <summary>
/// A scheduler for an application's actor system. It treats each call as Akka's own does, but its thread
/// sleeps until the next timer is due. Applications name this type in their settings, so it keeps its name.
/// </summary>
/// <remarks>
/// Akka's scheduler divides time into slots of one tick, and runs a slot's timers at the slot's end. A
/// repeating timer counts its interval from the start of its last slot. So the interval is rounded down to
/// whole ticks, and the runs that a pause has missed follow at once. An exception ends the repetition.
/// <c>ApplicationSchedulerTests</c> makes the same calls on both schedulers.
/// </remarks>
internal sealed class ApplicationScheduler : SchedulerBase, IDateTimeOffsetNowTimeProvider, IDisposable
{
    private readonly HashedWheelTimerScheduler _clocks;
    private readonly TimerThread _timers;
    private readonly TimeSpan _tick;
    private readonly TimeSpan _shutdownTimeout;
    private volatile List<Action>? _remaining;   // Null until the timers' thread ends.
    private int _disposals;

    public ApplicationScheduler(Config config, ILoggingAdapter log)
        : base(config, log)
    {
        // It never gets a timer, so it never starts. It checks the settings, and reads the clocks.
        _clocks = new HashedWheelTimerScheduler(config, log);
        _tick = config.GetTimeSpan("akka.scheduler.tick-duration");
        _shutdownTimeout = config.GetTimeSpan("akka.scheduler.shutdown-timeout");
        _timers = new TimerThread(_clocks, _tick, log, onEnd: remaining => _remaining = remaining)
        {
            InheritsContext = true,
        };
    }

    public override TimeSpan MonotonicClock => _clocks.MonotonicClock;

    public override TimeSpan HighResMonotonicClock => _clocks.HighResMonotonicClock;

    protected override DateTimeOffset TimeNow => DateTimeOffset.UtcNow;

    /// <summary>Runs the remaining timers once, on this thread, unless an action hangs.</summary>
    public void Dispose()
    {
        if (Interlocked.Increment(ref _disposals) > 1) return;

        _clocks.Dispose();
        if (_timers.Stop(_shutdownTimeout))
            _remaining?.ForEach(action => Delays.RunLogged(action, Log));
        else
            Log.Warning(
                LogId.TimerFailed,
                "A timer's action still runs {0} after the shutdown. The remaining timers do not run.",
                _shutdownTimeout);
    }

    protected override void InternalScheduleTellOnce(
        TimeSpan delay, ICanTell receiver, object message, IActorRef sender, ICancelable cancelable) =>
        Schedule(delay, TimeSpan.Zero, Tell(receiver, message, sender), cancelable);

    protected override void InternalScheduleTellRepeatedly(
        TimeSpan initialDelay, TimeSpan interval, ICanTell receiver, object message, IActorRef sender,
        ICancelable cancelable) =>
        Schedule(initialDelay, interval, Tell(receiver, message, sender), cancelable);

    protected override void InternalScheduleOnce(TimeSpan delay, Action action, ICancelable cancelable) =>
        Schedule(delay, TimeSpan.Zero, new ActionRunnable(action), cancelable);

    protected override void InternalScheduleOnce(TimeSpan delay, IRunnable action, ICancelable cancelable) =>
        Schedule(delay, TimeSpan.Zero, action, cancelable);

    protected override void InternalScheduleRepeatedly(
        TimeSpan initialDelay, TimeSpan interval, Action action, ICancelable cancelable) =>
        Schedule(initialDelay, interval, new ActionRunnable(action), cancelable);

    protected override void InternalScheduleRepeatedly(
        TimeSpan initialDelay, TimeSpan interval, IRunnable action, ICancelable cancelable) =>
        Schedule(initialDelay, interval, action, cancelable);

    private static ActionRunnable Tell(ICanTell receiver, object message, IActorRef sender)
    {
        var sent = ScheduledMessages.Wrap(message, receiver);
        return new ActionRunnable(() => receiver.Tell(sent, sender));
    }

    private void Schedule(TimeSpan delay, TimeSpan interval, IRunnable action, ICancelable? cancelable)
    {
        var now = HighResMonotonicClock;
        var timer = new Timer(this, action, interval, cancelable) { Slot = SlotAfter(now, delay) };
        _timers.Add(timer.Slot + _tick, interval: null, timer.Run, cancelable);
    }

    // In Akka's scheduler, a delay such as TimeSpan.MaxValue overflows, and so ends at once. An application
    // must not behave differently when it changes its scheduler, so the same happens here.
    private TimeSpan SlotAfter(TimeSpan start, TimeSpan delay)
    {
        var end = Math.Clamp(
            unchecked(start.Ticks + delay.Ticks), start.Ticks, (start + TimerThread.DelayMax).Ticks);
        return new TimeSpan(end - (end % _tick.Ticks));
    }

    private sealed class Timer(
        ApplicationScheduler scheduler, IRunnable action, TimeSpan interval, ICancelable? cancelable)
    {
        /// <summary>The start of the slot at whose end the timer runs.</summary>
        public TimeSpan Slot { get; set; }

        public void Run()
        {
            var isLastRun = scheduler._remaining is not null;
            try
            {
                action.Run();
            }
            catch (SchedulerException e) when (!isLastRun)
            {
                // The timers' thread logs all other exceptions.
                Delays.Report(e, scheduler.Log);
                return;
            }

            if (interval <= TimeSpan.Zero || isLastRun) return;

            var next = scheduler.SlotAfter(Slot, interval);
            Slot = next > Slot ? next : Slot + scheduler._tick;
            scheduler._timers.Repeat(Slot + scheduler._tick, Run, cancelable);
        }
    }
}
