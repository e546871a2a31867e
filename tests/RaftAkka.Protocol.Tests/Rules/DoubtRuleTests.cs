namespace RaftAkka.Protocol.Tests.Rules;

public sealed class DoubtRuleTests
{
    [Theory]
    [InlineData(2, 3, 3)]
    [InlineData(3, 3, 3)]
    [InlineData(4, 2, 2)]
    [InlineData(5, 2, 2)]
    public void No_state_loses_an_entry_or_stays_leaderless_after_a_power_cut(
        int voters, int terms, int entries) =>
        Assert.False(new DoubtModel(voters, terms, entries).Breaks());

    [Theory]
    [InlineData(3)]
    [InlineData(5)]
    public void Without_the_rule_a_committed_entry_is_lost(int voters) =>
        Breaks(DoubtModel.EntryLost, new DoubtModel(voters, 2, 2) { HeedsDoubt = false });

    [Fact]
    public void Without_a_copy_of_term_and_vote_a_term_has_two_leaders() =>
        Breaks(DoubtModel.TwoLeaders, new DoubtModel(3, 2, 2) { KeepsVote = false });

    [Fact]
    public void A_doubt_that_a_second_crash_ends_loses_an_entry() =>
        Breaks(DoubtModel.EntryLost, new DoubtModel(3, 2, 2) { KeepsDoubt = false });

    [Fact]
    public void A_doubt_that_any_append_ends_loses_an_entry() =>
        Breaks(DoubtModel.EntryLost, new DoubtModel(3, 3, 3) { IsUpToDate = (_, _, _) => true });

    [Fact]
    public void Counting_only_sure_votes_leaves_no_leader_after_a_power_cut() => Breaks(
        DoubtModel.NoLeader,
        new DoubtModel(3, 2, 2) { Elects = (members, _, isSure) => members.HasMajority(isSure) });

    // A letter is a voter: a capital one is sure, and a small one doubtful.
    [Theory]
    [InlineData("a", "", "a", true)]
    [InlineData("ab", "", "ab", true)]
    [InlineData("abc", "", "Ab", false)]
    [InlineData("abcd", "", "ABc", true)]
    [InlineData("abcde", "", "ABcd", false)]
    [InlineData("abcde", "", "ABCd", true)]
    [InlineData("cde", "abc", "ABcD", false)]
    [InlineData("cde", "abc", "AcDE", false)]
    [InlineData("cde", "abc", "abcDE", true)]
    [InlineData("cde", "abc", "ABcde", true)]
    public void Each_set_of_voters_needs_enough_sure_votes_or_all(
        string incoming, string outgoing, string votes, bool elects)
    {
        var members = Configuration.Of(Voters(incoming), Voters(outgoing), []);

        Assert.Equal(elects, DoubtRule.Elects(
            members,
            voter => votes.Contains(voter.Value, StringComparison.OrdinalIgnoreCase),
            voter => votes.Contains(voter.Value.ToUpperInvariant(), StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData(0, 0, 0, true)]
    [InlineData(4, 5, 0, true)]
    [InlineData(4, 4, 4, true)]
    [InlineData(4, 4, 3, false)]
    [InlineData(4, 3, 3, false)]
    [InlineData(4, 3, 4, false)]
    public void A_later_term_covers_a_doubt_and_so_does_the_leader_of_its_term(
        int doubt, int last, int led, bool covers) => Assert.Equal(
        covers,
        DoubtRule.Covers(new Term(doubt), new EntryId(new Term(last), new LogIndex(last)), new Term(led)));

    private static IEnumerable<Member> Voters(string letters) =>
        letters.Select(letter => new Member(new ServerId($"{letter}"), $"{letter}:1"));

    private static void Breaks(string promise, DoubtModel model) => Assert.True(model.Breaks(promise));
}
