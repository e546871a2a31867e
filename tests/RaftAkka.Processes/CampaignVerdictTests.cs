using Akka.Persistence.Query;
using RaftAkka.Campaigns.Shopping;
using Shop;

namespace RaftAkka.Processes;

/// <summary>The checks of the shop's campaign find planted faults.</summary>
public sealed class CampaignVerdictTests
{
    private static readonly object[] Sound =
        [new Placed(5), new Paid(5), new Beat("a", ["a", "b"], 0), new Beat("b", ["a", "b"], 100)];

    [Fact]
    public void One_cluster_may_follow_another() =>
        Assert.Empty(Judge([.. Sound, new Beat("c", ["c"], 200)]));

    [Fact]
    public void Clusters_may_not_overlap() =>
        Assert.Contains("another cluster", Assert.Single(Judge([.. Sound, new Beat("c", ["c"], 50)])));

    [Fact]
    public void A_cluster_may_not_split() => Assert.Contains(
        "both kept writing",
        Assert.Single(Judge(
            [.. Sound, new Beat("a", ["a"], 200), new Beat("a", ["a"], 9000), new Beat("b", ["b"], 9000)])));

    [Fact]
    public void A_paid_order_may_not_expire() =>
        Assert.Contains("has the events", Assert.Single(Judge([.. Sound, new Expired()])));

    [Fact]
    public void The_projection_must_be_exact() =>
        Assert.Contains("projection has 10", Assert.Single(Judge(Sound, projected: 10)));

    private static IEnumerable<string> Judge(object[] events, int projected = 5) => new CampaignVerdict(
        [.. events.Select(stored => new EventEnvelope(Offset.NoOffset(), "order-1", 0, stored, 0, []))])
        .Violations(["order-1 paid"], projected);
}
