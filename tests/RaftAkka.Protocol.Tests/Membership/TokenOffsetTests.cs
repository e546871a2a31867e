namespace RaftAkka.Protocol.Tests.Membership;

public sealed class TokenOffsetTests
{
    [Theory, InlineData(2020), InlineData(2030), InlineData(2031)]
    public void Each_loss_is_later_than_the_last_whatever_the_clock_says(int year)
    {
        var first = TokenOffset.None.AfterLoss(new LogIndex(10), StartOf(2030));

        Assert.True(first.AfterLoss(new LogIndex(20), StartOf(year)).IsLaterThan(first));
    }

    private static DateTimeOffset StartOf(int year) => new(year, 1, 1, 0, 0, 0, TimeSpan.Zero);
}
