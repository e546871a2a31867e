using RaftAkka.Server.Healing;

namespace RaftAkka.Tests.Server.Membership;

/// <summary>What an empty server says after its cluster has written to it.</summary>
public sealed class TwinAdviceTests
{
    [Fact]
    public void It_says_first_that_it_will_rejoin() =>
        Assert.StartsWith("It will rejoin", HealingTexts.WillRejoin("ann:4053"), StringComparison.Ordinal);

    [Fact]
    public void It_warns_of_a_new_cluster_and_advises_no_stop_of_the_existing_one() => Assert.All(
        [HealingTexts.WillRejoin("ann:4053"), HealingTexts.FoundsNoTwin("ann:4053")], text =>
        {
            Assert.Contains("would lack all the data", text, StringComparison.Ordinal);
            Assert.DoesNotContain("stop", text, StringComparison.OrdinalIgnoreCase);
        });
}
