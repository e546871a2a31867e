using Akka.Actor;
using RaftAkka.Dispatch;

namespace RaftAkka.Tests.Dispatch;

public sealed class TimerHeapTests
{
    private readonly TimerHeap _timers = new();
    private readonly List<string> _ran = [];

    [Fact]
    public void Timers_run_by_their_times_then_by_arrival_and_never_early()
    {
        Add("late", due: 30);
        foreach (var name in (string[])["a", "b", "c", "d"]) Add(name, due: 20);
        Add("early", due: 10);

        Assert.Empty(RunAt(9));
        Assert.Equal(["early", "a", "b", "c", "d"], RunAt(29));
        Assert.Equal(TimeSpan.FromMilliseconds(30), _timers.NextDue());
    }

    [Fact]
    public void A_repeating_timer_keeps_its_rate_and_skips_what_a_pause_has_missed()
    {
        Add("tick", due: 10, interval: 10);

        Assert.Single(RunAt(13));
        Assert.Single(RunAt(20));
        Assert.Single(RunAt(1000));
        Assert.Equal(TimeSpan.FromMilliseconds(1010), _timers.NextDue());
    }

    [Fact]
    public void Cancelled_timers_neither_run_nor_pile_up()
    {
        var cancelled = Cancelable.CreateCanceled();
        Add("kept", due: 10);

        for (var number = 0; number < 10_000; number++) Add("gone", due: 1000, cancelable: cancelled);

        Assert.InRange(_timers.Count, 1, 100);
        Assert.Equal(["kept"], RunAt(1000));
        Assert.Null(_timers.NextDue());
    }

    private void Add(string name, int due, int? interval = null, ICancelable? cancelable = null) =>
        _timers.Add(
            TimeSpan.FromMilliseconds(due), interval is { } every ? TimeSpan.FromMilliseconds(every) : null,
            () => _ran.Add(name), cancelable);

    private string[] RunAt(int milliseconds)
    {
        _ran.Clear();
        while (_timers.TakeDue(TimeSpan.FromMilliseconds(milliseconds)) is { } action) action();
        return [.. _ran];
    }
}
