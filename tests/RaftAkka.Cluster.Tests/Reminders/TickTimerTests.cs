using RaftAkka.Hosting.Runtime;
using RaftAkka.Testing;

namespace RaftAkka.Cluster.Tests.Reminders;

public sealed class TickTimerTests
{
    private readonly ManualClock _clock = new();
    private readonly TickTimer _timer;

    public TickTimerTests() =>
        _timer = new(_clock) { Milliseconds = () => (long)_clock.GetElapsedTime(0).TotalMilliseconds };

    [Theory, InlineData(1000, 250), InlineData(1001, 249), InlineData(1249, 1)]
    public void A_tick_is_at_the_next_multiple_and_never_later_than_one_interval(int now, int next) =>
        Assert.Equal(TimeSpan.FromMilliseconds(next), TickTimer.UntilNext(TickTimer.Interval, now));

    [Fact]
    public async Task Without_work_it_ticks_once_a_second()
    {
        await TicksAfterAsync(_timer.NextAsync(), milliseconds: 1000);
        await TicksAfterAsync(_timer.NextAsync(), milliseconds: 1000);
    }

    [Fact]
    public async Task Work_that_arrives_in_the_pause_gets_its_tick_as_if_there_were_none()
    {
        var tick = _timer.NextAsync();
        _clock.Advance(TimeSpan.FromMilliseconds(300));

        _timer.Wake();

        await TicksAfterAsync(tick, milliseconds: 200);
    }

    [Fact]
    public async Task It_stays_quick_until_a_tick_leaves_no_work_open()
    {
        _timer.Wake();
        await TicksAfterAsync(_timer.NextAsync(), milliseconds: 250);

        _timer.Wake();
        await TicksAfterAsync(_timer.NextAsync(), milliseconds: 250);

        await TicksAfterAsync(_timer.NextAsync(), milliseconds: 500);
    }

    private async Task TicksAfterAsync(Task tick, int milliseconds)
    {
        var time = TimeSpan.FromMilliseconds(milliseconds);
        await _clock.TimerAsync(time);
        Assert.Equal(time, _clock.NextTimer);
        Assert.False(tick.IsCompleted);

        _clock.Advance(time);
        await tick.WaitAsync(Patience.Limit);
    }
}
