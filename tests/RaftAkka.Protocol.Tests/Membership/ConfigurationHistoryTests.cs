using static RaftAkka.Protocol.Tests.Membership.Clusters;

namespace RaftAkka.Protocol.Tests.Membership;

public sealed class ConfigurationHistoryTests
{
    private readonly ConfigurationHistory _history = new(LogIndex.Zero, Of("a"));

    [Fact]
    public void A_configuration_is_in_effect_while_the_log_has_its_entry()
    {
        _history.OnAppended(new(3), Of("a b"));
        _history.OnAppended(new(7), Of("a b c"));
        Assert.Equal(("(a b c)", 7), Latest());

        Assert.False(_history.OnTruncated(new(8)));
        Assert.True(_history.OnTruncated(new(7)));
        Assert.Equal(("(a b)", 3), Latest());

        Assert.True(_history.OnTruncated(new(1)));
        Assert.Equal(("(a)", 0), Latest());
    }

    [Fact]
    public void A_snapshot_gets_the_configuration_of_its_last_entry()
    {
        _history.OnAppended(new(3), Of("a b"));
        _history.OnAppended(new(7), Of("a b c"));

        Assert.Equal(["(a)", "(a b)", "(a b)", "(a b c)", "(a b c)"],
            new[] { 2, 3, 6, 7, 9 }.Select(at => $"{_history.At(new(at)).Configuration}"));
    }

    [Theory]
    [InlineData(3)]
    [InlineData(5)]
    public void A_committed_configuration_cannot_be_replaced(int committed)
    {
        _history.OnAppended(new(3), Of("a b"));
        _history.OnAppended(new(7), Of("a b c"));
        _history.ForgetBefore(new(committed));

        Assert.True(_history.OnTruncated(new(1)));

        Assert.Equal(("(a b)", 3), Latest());
        _history.ForgetBefore(new(9));
        Assert.Equal(("(a b)", 3), Latest());
    }

    [Fact]
    public void The_latest_configuration_is_first()
    {
        _history.OnAppended(new(3), Of("a b"));
        _history.OnAppended(new(7), Of("a b c"));

        Assert.Equal(["(a b c)", "(a b)", "(a)"], _history.LatestFirst.Select(configuration => $"{configuration}"));
    }

    [Fact]
    public void A_voter_that_the_first_change_removes_can_campaign_as_a_last_resort()
    {
        var history = new ConfigurationHistory(LogIndex.Zero, Of("a b"));
        history.OnAppended(new(3), After(Of("a b"), new MemberChange.Remove(Id("a"))));
        history.OnAppended(new(4), Of("b"));

        Assert.Equal(CampaignRight.LastResort, history.RightOf(Id("a"), LogIndex.Zero));
    }

    [Theory, InlineData(0), InlineData(5)]
    public void Only_the_voters_of_the_only_configuration_can_campaign(int index)
    {
        var history = new ConfigurationHistory(new LogIndex(index), Of("a b+"));

        Assert.Equal(CampaignRight.Full, history.RightOf(Id("a"), LogIndex.Zero));
        Assert.Equal(CampaignRight.None, history.RightOf(Id("b"), LogIndex.Zero));
    }

    // After a restart the commit index is 0, so no configuration in the log counts as committed.
    [Theory]
    [InlineData("a b")]
    [InlineData("a b c~")]
    [InlineData("a b c+")]
    public void A_server_that_only_its_own_settings_call_a_voter_cannot_campaign(string latest)
    {
        var history = new ConfigurationHistory(LogIndex.Zero, Of("a b c"));
        history.OnAppended(new(1), Of("a b"));
        history.OnAppended(new(9), Of(latest));

        Assert.Equal(CampaignRight.None, history.RightOf(Id("c"), LogIndex.Zero));
    }

    [Theory]
    [InlineData("a", 3, CampaignRight.LastResort)]
    [InlineData("a", 7, CampaignRight.None)]   // The change that took its vote is committed.
    [InlineData("a", 8, CampaignRight.None)]
    [InlineData("b", 8, CampaignRight.Full)]
    [InlineData("o", 0, CampaignRight.None)]   // The previous change is committed, or no leader would have started the last one.
    [InlineData("x", 0, CampaignRight.None)]
    internal void A_voter_that_an_uncommitted_change_removes_can_campaign_as_a_last_resort(
        string server, int committed, CampaignRight right)
    {
        var history = new ConfigurationHistory(LogIndex.Zero, Of("o"));
        history.OnAppended(new(3), Of("a b"));
        history.OnAppended(new(7), Of("b"));
        history.OnAppended(new(8), Of("b").WithDisks(_ => new DiskId(5)));

        Assert.Equal(right, history.RightOf(new ServerId(server), new LogIndex(committed)));
    }

    [Fact]
    public void A_snapshot_replaces_the_configurations_before_its_last_entry()
    {
        _history.OnAppended(new(3), Of("a b"));
        _history.OnAppended(new(7), Of("a b c"));

        Assert.False(_history.Restart(new(5), new(4), Of("a x")));
        Assert.Equal(("(a b c)", 7), Latest());
        Assert.True(_history.OnTruncated(new(6)));
        Assert.Equal(("(a x)", 4), Latest());

        Assert.True(_history.Restart(new(9), new(8), Of("y")));
        Assert.Equal(("(y)", 8), Latest());

        _history.OnAppended(new(12), Of("z"));
        Assert.True(_history.Restart(new(12), new(12), Of("y")));
        Assert.Equal(("(y)", 12), Latest());
    }

    [Fact]
    public void Two_configurations_cannot_share_an_entry()
    {
        _history.OnAppended(new(3), Of("a b"));

        Assert.Throws<InvariantBrokenException>(() => _history.OnAppended(new(3), Of("a")));
    }

    private (string, long) Latest() => ($"{_history.Latest}", _history.LatestIndex.Value);
}
