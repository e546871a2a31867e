using RaftAkka.Protocol.Messages.Peers;
using static RaftAkka.Protocol.Tests.Membership.Clusters;
using static RaftAkka.Protocol.Tests.Rules.JoinAnswers;

namespace RaftAkka.Protocol.Tests.Rules;

public sealed class FoundingRuleTests
{
    private static readonly Dictionary<string, JoinAnswer> Answers = new()
    {
        ["b:4051"] = Empty("b"),
        ["c:4051"] = Spare("c"),
        ["d:4051"] = Empty("d"),
    };

    [Theory, InlineData("a b c", true), InlineData("a b", false), InlineData("a b d", false)]
    public void A_founder_votes_only_for_a_candidate_with_the_same_list(string list, bool agrees) =>
        Assert.Equal(agrees, FoundingRule.Agrees(Of("a b c"), awaitsBootstrap: true, joins: false, Of(list)));

    [Theory, InlineData(""), InlineData("a b c")]
    public void A_candidate_that_sends_no_list_is_not_compared(string own) =>
        Assert.True(FoundingRule.Agrees(Of(own), awaitsBootstrap: true, joins: false, list: null));

    [Fact]
    public void Members_that_are_in_a_log_are_not_compared() =>
        Assert.True(FoundingRule.Agrees(Of("a b c"), awaitsBootstrap: false, joins: false, Of("a b")));

    [Theory, InlineData(true), InlineData(false)]
    public void A_server_without_a_list_votes_for_a_founder_only_if_it_is_set_to_join(bool joins) =>
        Assert.Equal(joins, FoundingRule.Agrees(Of(""), awaitsBootstrap: true, joins, Of("a b")));

    [Fact]
    public void Init_lists_all_servers_except_the_spares() =>
        Assert.Equal([Member("a"), Member("b"), Member("d")], Founders(own: Member("a")));

    [Fact]
    public void A_spare_leaves_itself_out_of_its_list() =>
        Assert.Equal([Member("b"), Member("d")], Founders(own: null));

    [Theory]
    [InlineData("b", "b:4051", true)]
    [InlineData("b", "elsewhere:4051", false)]
    [InlineData("c", "b:4051", false)]
    public void A_list_invites_a_server_that_it_names_at_its_address(string id, string at, bool invites) =>
        Assert.Equal(invites, FoundingRule.Invites(Answer(Standing.Founds), Id(id), at));

    [Fact]
    public void Only_a_list_from_init_invites() =>
        Assert.Equal([Standing.Founds], Standings(answer => FoundingRule.Invites(answer, Id("b"), "b:4051")));

    [Fact]
    public void A_server_that_knows_or_leads_a_cluster_forbids_another() =>
        Assert.Equal([Standing.KnowsCluster, Standing.Leads], Standings(FoundingRule.ShowsCluster));

    [Fact]
    public void Any_message_with_a_founding_id_forbids_another_cluster()
    {
        Assert.True(FoundingRule.TellsOfCluster(Header("a") with { Founding = new FoundingId(7) }));
        Assert.False(FoundingRule.TellsOfCluster(Header("a")));
    }

    [Theory, InlineData(true), InlineData(false)]
    public void A_server_that_knows_a_cluster_founds_none(bool isTold)
    {
        Assert.Equal(Standing.KnowsCluster, FoundingRule.StandingOf(hasData: true, hasHeard: false, isTold));
        Assert.Equal(Standing.KnowsCluster, FoundingRule.StandingOf(hasData: false, hasHeard: true, isTold));
    }

    [Fact]
    public void A_server_that_knows_no_cluster_founds_one_when_it_is_told_to()
    {
        Assert.Equal(Standing.Unfounded, FoundingRule.StandingOf(false, false, isTold: false));
        Assert.Equal(Standing.Founds, FoundingRule.StandingOf(false, false, isTold: true));
    }

    private static Member[] Founders(Member? own) =>
        [.. FoundingRule.Founders(own, Answers.Keys, address => Answers[address]).OrderBy(one => one.Id)];

    private static JoinAnswer Answer(Standing standing) =>
        new(Header("a"), standing, LogIndex.Zero, Of("a b"));

    private static IEnumerable<Standing> Standings(Func<JoinAnswer, bool> holds) =>
        Enum.GetValues<Standing>().Where(standing => holds(Answer(standing)));
}
