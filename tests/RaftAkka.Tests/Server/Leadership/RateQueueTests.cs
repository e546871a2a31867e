using RaftAkka.Server.Leadership;
using RaftAkka.Testing;

namespace RaftAkka.Tests.Server.Leadership;

/// <summary>The queue in which commands wait while a leader limits their rate.</summary>
public sealed class RateQueueTests
{
    [Fact]
    public void Items_leave_in_order_as_soon_as_the_earlier_ones_are_paid_for()
    {
        var queue = new RateQueue<string>();
        queue.Add("large", 3000);
        queue.Add("next", 100);
        queue.Add("last", 100);

        Assert.Equal(["large"], queue.Take(rate: 1000, TimeSpan.Zero));
        Assert.Empty(queue.Take(rate: 1000, TimeSpan.FromSeconds(2.5)));
        Assert.Equal(["next"], queue.Take(rate: 1000, TimeSpan.FromSeconds(3)));
        Assert.Equal(100, queue.Bytes);
        Assert.Equal(["last"], queue.Take(rate: null, TimeSpan.FromSeconds(3)));
    }

    [Fact]
    public void An_idle_hour_saves_only_a_quarter_of_a_second()
    {
        var queue = new RateQueue<int>();
        Repeat.Times(10, number => queue.Add(number, 100));

        Assert.Equal([0, 1, 2], queue.Take(rate: 1000, TimeSpan.FromHours(1)));
    }
}
