using RaftAkka.Digests;

namespace RaftAkka.Tests.Digests;

public sealed class ComparisonScheduleTests
{
    [Theory]
    [InlineData(0.001, false, 0, 30)]
    [InlineData(2, false, 0, 400)]
    [InlineData(600, false, 0, 3600)]
    [InlineData(0.001, true, 0, 0.5)]
    [InlineData(2, true, 0, 20)]
    [InlineData(0.001, false, 3, 4)]
    [InlineData(0.001, true, 100, 30)]
    public void The_pause_grows_with_the_cost(double digest, bool isUrgent, int incomplete, double pause)
    {
        var schedule = new ComparisonSchedule(TimeSpan.FromSeconds(30), TimeSpan.Zero);

        schedule.OnDigest(TimeSpan.FromSeconds(digest));

        Assert.False(schedule.IsDue(TimeSpan.FromSeconds(pause - 0.01), isUrgent, incomplete));
        Assert.True(schedule.IsDue(TimeSpan.FromSeconds(pause), isUrgent, incomplete));
    }

    [Fact]
    public void Without_an_interval_nothing_is_due() => Assert.False(
        new ComparisonSchedule(TimeSpan.Zero, TimeSpan.Zero).IsDue(TimeSpan.FromDays(1), isUrgent: true, 0));
}
