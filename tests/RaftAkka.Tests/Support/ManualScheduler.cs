using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using RaftAkka.TestKit.Engine;

namespace RaftAkka.Tests.Support;

/// <summary>
/// An <see cref="IScheduler"/> and a clock that stand still until a test advances them. Due actions run in order, each at
/// its own time, including those that are scheduled meanwhile.
/// </summary>
internal sealed class ManualScheduler(Config config, ILoggingAdapter log) : VirtualScheduler(config, log)
{
    private readonly PriorityQueue<Action, (TimeSpan Due, long Order)> _actions = new();
    private readonly Lock _gate = new();
    private TimeSpan _now = TimeSpan.FromHours(1);
    private long _order;

    public override TimeSpan MonotonicClock => TimePerClockRead is { } passes ? _now += passes() : _now;

    /// <summary>How much time passes during a clock read, as if the thread were preempted; null for none.</summary>
    public Func<TimeSpan>? TimePerClockRead { get; set; }

    /// <summary>How many timers have been set.</summary>
    public long TimersSet => _order;

    public override TimeSpan HighResMonotonicClock => _now;

    protected override DateTimeOffset TimeNow => DateTimeOffset.UnixEpoch + _now;

    public void Advance(TimeSpan by)
    {
        var until = _now + by;
        while (TakeDue(until) is { } action) action();

        if (until > _now) _now = until;
    }

    protected override void Schedule(TimeSpan delay, Action action)
    {
        lock (_gate) _actions.Enqueue(action, (_now + delay, ++_order));
    }

    private Action? TakeDue(TimeSpan until)
    {
        lock (_gate)
        {
            if (!_actions.TryPeek(out var action, out var priority) || priority.Due > until) return null;

            _actions.Dequeue();
            if (priority.Due > _now) _now = priority.Due;
            return action;
        }
    }
}
