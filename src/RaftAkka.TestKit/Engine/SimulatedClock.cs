namespace RaftAkka.TestKit.Engine;

/// <summary>The loop's virtual time, with timers, for code outside of actors.</summary>
internal sealed class SimulatedClock(EventLoop loop) : TimeProvider
{
    /// <summary>The time at which every simulation begins.</summary>
    public static readonly DateTimeOffset Epoch = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override TimeZoneInfo LocalTimeZone => TimeZoneInfo.Utc;

    public override long GetTimestamp() => loop.Now.Ticks;

    public override DateTimeOffset GetUtcNow() => Epoch + loop.Now;

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = new LoopTimer(loop, () => callback(state));
        timer.Change(dueTime, period);
        return timer;
    }

    /// <summary>Waits in virtual time. A canceled <c>Task.Delay</c> would continue on the thread pool.</summary>
    public async Task DelayAsync(TimeSpan delay, CancellationToken cancellationToken)
    {
        var elapsed = new TaskCompletionSource();
        using var timer = CreateTimer(_ => elapsed.TrySetResult(), null, delay, Timeout.InfiniteTimeSpan);
        using var registration = cancellationToken.Register(() => elapsed.TrySetCanceled(cancellationToken));
        await elapsed.Task.ConfigureAwait(false);
    }

    private sealed class LoopTimer(EventLoop loop, Action callback) : ITimer
    {
        private long _generation;
        private bool _isDisposed;

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            ArgumentOutOfRangeException.ThrowIfLessThan(dueTime, Timeout.InfiniteTimeSpan);
            if (_isDisposed || !loop.Enter()) return false;

            var generation = ++_generation;
            if (dueTime == Timeout.InfiniteTimeSpan) return true;

            loop.Agenda.Plan(loop.Now + dueTime, null, () =>
            {
                if (_isDisposed || generation != _generation) return;
                if (period > TimeSpan.Zero) Change(period, period);
                callback();
            });
            return true;
        }

        public void Dispose() => _isDisposed = true;

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
