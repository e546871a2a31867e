namespace RaftAkka.Testing;

/// <summary>A clock that only moves when a test moves it, and that tells the test when a timer is set.</summary>
/// <remarks>
/// It does not derive from Microsoft's FakeTimeProvider. That class hides its timers, and its Advance returns
/// before the due ones have fired if another thread sets a timer at that moment.
/// </remarks>
public sealed class ManualClock : TimeProvider
{
    private readonly Lock _lock = new();
    private readonly List<Timer> _timers = [];
    private readonly List<(TimeSpan Due, TaskCompletionSource Seen)> _expected = [];
    private TimeSpan _now = TimeSpan.FromHours(1);

    /// <summary>The time until the next timer; null if there is none.</summary>
    public TimeSpan? NextTimer
    {
        get
        {
            lock (_lock) return _timers.Count > 0 ? _timers.Min(timer => timer.Due) - _now : null;
        }
    }

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override long GetTimestamp()
    {
        lock (_lock) return _now.Ticks;
    }

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = new Timer(this, () => callback(state));
        timer.Change(dueTime, period);
        return timer;
    }

    /// <summary>Ends when a timer is set to this time from now, or if there is one.</summary>
    public Task TimerAsync(TimeSpan fromNow)
    {
        lock (_lock)
        {
            if (_timers.Any(timer => timer.Due == _now + fromNow)) return Task.CompletedTask;

            var seen = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            _expected.Add((_now + fromNow, seen));
            return seen.Task.WaitAsync(Patience.Limit);
        }
    }

    public void Advance(TimeSpan by)
    {
        List<Timer> due;
        lock (_lock)
        {
            _now += by;
            due = [.. _timers.Where(timer => timer.Due <= _now).OrderBy(timer => timer.Due)];
            _timers.RemoveAll(due.Contains);
        }

        foreach (var timer in due) timer.Elapse();
    }

    private void Set(Timer timer, TimeSpan dueTime)
    {
        lock (_lock)
        {
            _timers.Remove(timer);
            if (dueTime < TimeSpan.Zero) return;

            timer.Due = _now + dueTime;
            _timers.Add(timer);
            foreach (var (_, seen) in _expected.Where(expected => expected.Due == timer.Due)) seen.TrySetResult();
        }
    }

    private sealed class Timer(ManualClock clock, Action elapsed) : ITimer
    {
        public TimeSpan Due { get; set; }

        public void Elapse() => elapsed();

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            clock.Set(this, dueTime);
            return true;
        }

        public void Dispose() => clock.Set(this, Timeout.InfiniteTimeSpan);

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
