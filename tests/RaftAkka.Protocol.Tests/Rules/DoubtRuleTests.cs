namespace RaftAkka.Protocol.Tests.Rules;

public sealed class DoubtRuleTests
{
    // A letter is a voter: a capital one is sure, and a small one doubtful.
    [Theory]
    [InlineData("a", "", "a", true)]
    [InlineData("ab", "", "ab", true)]
    [InlineData("abc", "", "Ab", false)]
    [InlineData("abcd", "", "AB", false)]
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

    [Theory, InlineData(3, false), InlineData(4, false), InlineData(5, true)]
    public void A_doubt_ends_with_an_entry_of_a_later_term(int term, bool ends) =>
        Assert.Equal(ends, DoubtRule.IsUpToDate(new Term(4), Logs.Id(9, term), leaderLast: null));

    [Theory, InlineData(8, false), InlineData(9, true), InlineData(10, true)]
    public void A_doubt_ends_with_the_last_entry_of_the_leader(int matched, bool ends) =>
        Assert.Equal(ends, DoubtRule.IsUpToDate(new Term(4), Logs.Id(matched, 4), leaderLast: Logs.Id(9, 4)));

    [Fact]
    public void A_voter_without_a_doubt_is_sure_of_a_former_leader_with_an_empty_log()
    {
        Assert.True(DoubtRule.Covers(Term.Zero, EntryId.Zero, led: new Term(1)));
    }

    private static IEnumerable<Member> Voters(string letters) =>
        letters.Select(letter => new Member(new ServerId($"{letter}"), $"{letter}:1"));
}
