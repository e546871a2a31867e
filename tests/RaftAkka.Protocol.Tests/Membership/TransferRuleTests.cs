using static RaftAkka.Protocol.Tests.Membership.Clusters;

namespace RaftAkka.Protocol.Tests.Membership;

public sealed class TransferRuleTests
{
    [Theory]
    [InlineData("a b c", "b=5 c=7", "c")]
    [InlineData("a b c", "b=7 c=7", "b")]
    [InlineData("a b c", "c=1", "c")]              // Nothing was heard of b.
    [InlineData("a b c+ d~", "b=1 c=9 d=9", "b")]  // Only a voter can lead.
    [InlineData("a b c", "", null)]
    [InlineData("a", "a=9", null)]
    public void The_most_up_to_date_voter_is_preferred(string members, string matched, string? best) =>
        Assert.Equal(best, TransferRule.Best(Of(members), Id("a"), Matched(matched))?.Value);

    [Fact]
    public void A_higher_priority_outweighs_a_longer_log()
    {
        var configuration = After(Of("a b c"), new MemberChange.SetPriority(Id("b"), 1));

        Assert.Equal(Id("b"), TransferRule.Best(configuration, Id("a"), Matched("b=1 c=9")));
    }

    [Theory]
    [InlineData("b", null)]
    [InlineData("a", "'a' is already the leader")]
    [InlineData("c", "'c' does not vote, so it cannot lead")]
    [InlineData("x", "'x' is not a member of (a b c+)")]
    public void The_target_must_be_another_voter(string target, string? problem) =>
        Assert.Equal(problem, TransferRule.Problem(Of("a b c+"), Id("a"), Id(target)));

    [Fact]
    public void A_voter_that_is_being_removed_is_not_a_target()
    {
        var joint = After(Of("a b c"), new MemberChange.Remove(Id("c")));

        Assert.NotNull(TransferRule.Problem(joint, Id("a"), Id("c")));
        Assert.Equal(Id("b"), TransferRule.Best(joint, Id("a"), Matched("b=1 c=9")));
    }

    private static Func<ServerId, LogIndex?> Matched(string text) => id => text
        .Split(' ', StringSplitOptions.RemoveEmptyEntries)
        .Select(part => part.Split('='))
        .Where(part => part[0] == id.Value)
        .Select(part => (LogIndex?)new LogIndex(int.Parse(part[1], System.Globalization.CultureInfo.InvariantCulture)))
        .FirstOrDefault();
}
