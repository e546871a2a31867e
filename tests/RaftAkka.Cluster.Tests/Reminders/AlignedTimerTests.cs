using RaftAkka.Hosting.Runtime;

namespace RaftAkka.Cluster.Tests.Reminders;

public sealed class AlignedTimerTests
{
    [Theory, InlineData(1000, 250), InlineData(1001, 249), InlineData(1249, 1)]
    public void The_first_tick_is_at_the_next_multiple_and_never_later_than_one_period(int now, int first) =>
        Assert.Equal(
            TimeSpan.FromMilliseconds(first),
            AlignedTimer.UntilNext(TimeSpan.FromMilliseconds(250), TimeSpan.FromMilliseconds(now)));
}
