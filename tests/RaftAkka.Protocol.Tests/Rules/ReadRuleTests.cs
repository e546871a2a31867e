using RaftAkka.Protocol.Messages.Clients;
using static RaftAkka.Protocol.Tests.Membership.Clusters;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Protocol.Tests.Rules;

/// <summary>Reads without an entry in the log (dissertation §6.4).</summary>
public sealed class ReadRuleTests
{
    [Theory]
    [InlineData(2, 3, false)]   // Committed by an earlier leader: later entries of it may be committed, too.
    [InlineData(3, 3, true)]
    [InlineData(3, 4, false)]
    [InlineData(0, 3, false)]   // A new server knows nothing to be committed.
    public void A_leader_knows_the_commit_index_after_an_entry_of_its_term_commits(int committed, int term, bool knows) =>
        Assert.Equal(knows, ReadRule.KnowsCommitted(LogOf(1, 1, 3), At(committed), new Term(term)));

    [Theory]
    [InlineData("a b", true)]
    [InlineData("a", false)]
    [InlineData("a d", false)]   // A learner's answer does not count.
    public void A_round_is_confirmed_by_a_majority_of_the_voters(string answered, bool isConfirmed) =>
        Assert.Equal(isConfirmed, ReadRule.Confirms(Of("a b c d+"), Ids(answered).Contains));

    [Fact]
    public void A_joint_configuration_confirms_with_both_majorities()
    {
        var joint = After(Of("a b c"), new MemberChange.Add(Member("d")), new MemberChange.Add(Member("e")));

        Assert.False(ReadRule.Confirms(joint, Ids("a d e").Contains));
        Assert.True(ReadRule.Confirms(joint, Ids("a b d").Contains));
    }

    [Theory]
    [InlineData("a b", true)]
    [InlineData("a b c", true)]
    [InlineData("a b c d", false)]
    [InlineData("a b+ c", false)]   // A learner.
    [InlineData("a c d", false)]   // A removed voter.
    [InlineData("b c d", false)]   // The leader has removed itself.
    [InlineData("b", true)]
    public void A_request_confirms_its_reads_if_sender_and_leader_are_a_majority(string members, bool does) =>
        Assert.Equal(does, ReadRule.ConfirmsRequest(Of(members), RequestOf("b")));

    [Theory]
    [InlineData("b", true)]
    [InlineData("c", false)]
    [InlineData("d", false)]
    public void In_a_joint_configuration_a_request_needs_both_majorities(string follower, bool confirms)
    {
        var joint = After(
            Of("a b c d+"), new MemberChange.Remove(new("c")),
            new MemberChange.SetRole(new("d"), MemberRole.Voter));

        Assert.Equal(confirms, ReadRule.ConfirmsRequest(joint, RequestOf(follower)));
    }

    [Fact]
    public void A_request_needs_the_leaders_term_a_commit_in_that_term_and_a_known_disk()
    {
        var (members, request) = (Of("a b c"), RequestOf("b"));

        Assert.False(ReadRule.ConfirmsRequest(members, request with { FollowerTerm = new(4) }));
        Assert.False(ReadRule.ConfirmsRequest(members, request with { FollowerTerm = new(6) }));
        Assert.False(ReadRule.ConfirmsRequest(members, request with { KnowsCommitted = false }));
        Assert.False(ReadRule.ConfirmsRequest(members, request with { IsFromKnownDisk = false }));
    }

    [Theory]
    [InlineData("a", "", true)]
    [InlineData("a b c", "", false)]
    [InlineData("a b c", "a", false)]
    [InlineData("a b c", "c", true)]
    [InlineData("a b c d e", "b b", false)]
    [InlineData("a b c d e", "b e", true)]
    [InlineData("a b c d+ e~", "d e f", false)]
    [InlineData("b c d", "b", false)]   // The leader has removed itself.
    [InlineData("b c d", "b c", true)]
    public void An_answer_needs_witnesses_that_are_a_majority_with_the_leader(
        string members, string witnesses, bool isConfirmed) =>
        Assert.Equal(isConfirmed, ReadRule.ConfirmsAnswer(QuorumOf(Of(members)), RepliesOf(witnesses)));

    [Theory, InlineData("b", true), InlineData("c", false), InlineData("d", false), InlineData("c d", true)]
    public void In_a_joint_configuration_an_answer_needs_both_majorities(string witnesses, bool isConfirmed)
    {
        var joint = After(
            Of("a b c d+"), new MemberChange.Remove(new("c")),
            new MemberChange.SetRole(new("d"), MemberRole.Voter));

        Assert.Equal(isConfirmed, ReadRule.ConfirmsAnswer(QuorumOf(joint), RepliesOf(witnesses)));
    }

    [Theory, InlineData(4, 7), InlineData(6, 7), InlineData(5, 8), InlineData(5, 0)]
    public void A_witness_needs_the_leaders_term_and_its_known_disk(int term, int disk) => Assert.False(
        ReadRule.ConfirmsAnswer(QuorumOf(Of("a b c")), [new TermReply(1, new("b"), new(term), new(disk))]));

    private static ReadQuorum QuorumOf(Configuration members) =>
        ReadQuorum.Of(new("a"), new Term(5), members.WithDisks(_ => new DiskId(7)));

    private static List<TermReply> RepliesOf(string witnesses) =>
        [.. Ids(witnesses).Select(id => new TermReply(1, id, new Term(5), new DiskId(7)))];

    private static ReadRequestFacts RequestOf(string follower) => new(
        Leader: new("a"), new Term(5), KnowsCommitted: true, new(follower), new Term(5),
        IsFromKnownDisk: true);
}
