using RaftAkka.Campaigns.Overload;

namespace RaftAkka.Processes;

/// <summary>The checks of the campaign 'overload' find planted violations.</summary>
public sealed class OverloadJudgingTests
{
    private static readonly BurstVerdict Burst = new(1000, Offered: 3000, Succeeded: 700, LastFailure: null);
    private static readonly ClusterShape Shape = new(["a", "b", "c"], StoreTerm: 1, JournalTerm: 2);

    [Fact]
    public void Requests_may_fail_only_for_five_more_seconds()
    {
        Assert.Empty((Burst with { LastFailure = TimeSpan.FromSeconds(4.9) }).Violations());
        Assert.Single((Burst with { LastFailure = TimeSpan.FromSeconds(5) }).Violations());
    }

    [Fact]
    public void A_run_without_enough_load_fails()
    {
        Assert.Single((Burst with { Offered = 2000 }).Violations());
        Assert.Single((Burst with { Capacity = 0, Offered = 0 }).Violations());
    }

    [Fact]
    public void A_replaced_member_or_a_new_term_is_a_loss()
    {
        Assert.Empty(Shape.LossesSince(Shape));
        Assert.Single((Shape with { Members = ["a", "b", "d"] }).LossesSince(Shape));
        Assert.Single((Shape with { StoreTerm = 2 }).LossesSince(Shape));
        Assert.Single((Shape with { JournalTerm = 3 }).LossesSince(Shape));
    }

    [Fact]
    public void A_complete_503_is_a_failure_with_its_delay()
    {
        var response = "HTTP/1.1 503 Unavailable\r\nContent-Length: 4\r\nRetry-After: 2\r\n\r\nFull"u8;

        Assert.Null(TicketConnection.Parse(response[..^1]));
        Assert.Equal(new TicketReply("503 Full", TimeSpan.FromSeconds(2)), TicketConnection.Parse(response));
    }
}
