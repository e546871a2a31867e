namespace RaftAkka.Protocol.Tests.Membership;

public sealed class TokenOffsetTests
{
    [Theory, InlineData(2020), InlineData(2030), InlineData(2031)]
    public void Each_loss_is_later_than_the_last_whatever_the_clock_says(int year)
    {
        var first = TokenOffset.None.AfterLoss(new LogIndex(10), StartOf(2030));

        Assert.True(first.AfterLoss(new LogIndex(20), StartOf(year)).IsLaterThan(first));
    }

    [Fact]
    public void No_offset_is_later_than_itself() =>
        Assert.False(new TokenOffset(500).IsLaterThan(new TokenOffset(500)));

    [Fact]
    public void Without_a_loss_a_token_is_its_index() =>
        Assert.Equal(10, TokenOffset.None.TokenAt(new LogIndex(10)));

    [Theory, InlineData(10), InlineData(90_000)]
    public void After_a_loss_the_tokens_continue_from_the_time_whichever_entries_are_left(int last)
    {
        var offset = TokenOffset.None.AfterLoss(new LogIndex(last), StartOf(2025).AddSeconds(1));

        Assert.Equal(200_001, offset.TokenAt(new LogIndex(last + 1)));
    }

    [Fact]
    public void A_token_has_at_most_fourteen_digits_until_2040()
    {
        var offset = TokenOffset.None.AfterLoss(new LogIndex(10), StartOf(2040));

        Assert.InRange(offset.TokenAt(new LogIndex(11)), 1, 99_999_999_999_999);
    }

    [Fact]
    public void An_offset_is_stored_as_a_removed_server()
    {
        var stored = new ServerId("tokens.offset.500");

        Assert.Equal(stored, new TokenOffset(500).ToRemoved());
        Assert.Equal(new TokenOffset(500), TokenOffset.FromRemoved(stored));
    }

    [Theory, InlineData("ann"), InlineData("tokens.offset.two"), InlineData("tokens.offset.0500")]
    public void The_id_of_a_server_is_no_offset(string id) =>
        Assert.Equal(TokenOffset.None, TokenOffset.FromRemoved(new ServerId(id)));

    private static DateTimeOffset StartOf(int year) => new(year, 1, 1, 0, 0, 0, TimeSpan.Zero);
}
