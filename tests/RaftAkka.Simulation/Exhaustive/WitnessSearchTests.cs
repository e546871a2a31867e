using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Protocol.Rules;
using Xunit.Abstractions;

namespace RaftAkka.Simulation.Exhaustive;

/// <summary>Witnesses confirm no stale read in any state, and the search finds each wrong rule.</summary>
public sealed class WitnessSearchTests(ITestOutputHelper output)
{
    // A witness must be able to forget the term that it has just voted in.
    private static readonly Bounds Small = new(Terms: 2, Commands: 0, Faults: 1) { EndsWithFaults = true };

    [Theory]
    [InlineData("abc", "abd", 1)]
    [InlineData("abc", "bc", 1)]
    [InlineData("ab", "b", 1)]
    [InlineData("abc", "abcde", 0)]
    [InlineData("abcde", "abcd", 1)]
    public void No_read_is_stale_while_the_voters_change(string from, string to, int faults) =>
        Finds(null, new WitnessModel(new JointDoubtModel(from, to, Small with { Faults = faults })));

    [Fact]
    public void No_read_is_stale_after_a_disk_is_replaced() =>
        Finds(null, new WitnessModel(new IdentityModel(voters: 3, Small)));

    [Theory, Needs(Need.LongRun)]
    [InlineData("abc", "abd", 3, 1)]
    [InlineData("abc", "bc", 3, 1)]
    [InlineData("abc", "abcde", 2, 1)]
    [InlineData("abcde", "abc", 2, 1)]
    [InlineData("abcde", "abcd", 3, 0)]
    public void No_read_is_stale_in_larger_changes(string from, string to, int terms, int faults) => Finds(
        null,
        new WitnessModel(new JointDoubtModel(from, to, Small with { Terms = terms, Faults = faults })));

    [Theory, Needs(Need.LongRun)]
    [InlineData(3, 2, 2)]
    [InlineData(3, 3, 1)]
    [InlineData(5, 2, 1)]
    public void No_read_is_stale_in_larger_repairs(int voters, int terms, int faults) => Finds(
        null, new WitnessModel(new IdentityModel(voters, Small with { Terms = terms, Faults = faults })));

    [Fact]
    public void A_witness_of_a_later_term_that_counts_confirms_a_deposed_leader() => FindsDeposed(
        "abc", "abd", (quorum, replies) => Confirms(quorum, replies, one => one with { Term = quorum.Term }));

    [Fact]
    public void One_witness_among_five_voters_confirms_a_deposed_leader() => FindsDeposed(
        "abcde", "abcd",
        (quorum, replies) =>
            replies.Exists(one => one.Server != quorum.Leader && ReadRule.Counts(quorum, one)));

    [Fact]
    public void The_new_majority_alone_confirms_a_deposed_leader() => FindsDeposed(
        "abc", "abd",
        (quorum, replies) =>
            ReadRule.ConfirmsAnswer(new(quorum.Leader, quorum.Term, quorum.Voters, outgoing: []), replies));

    [Fact]
    public void A_replaced_disk_that_counts_confirms_a_deposed_leader() => Finds(
        ReadModel.Deposed,
        new WitnessModel(new IdentityModel(voters: 3, Small))
        {
            Confirms = (quorum, replies) =>
                Confirms(quorum, replies, one => one with { Disk = quorum.Voters[0].Disk }),
        });

    [Fact]
    public void A_witness_without_a_copy_of_its_term_confirms_a_deposed_leader() => Finds(
        ReadModel.Deposed, new WitnessModel(new JointDoubtModel("abc", "abd", Small) { KeepsTerm = false }));

    [Fact]
    public void A_reply_to_an_earlier_try_confirms_a_deposed_leader() => Finds(
        ReadModel.Deposed,
        new WitnessModel(new JointDoubtModel("abc", "abd", Small)) { KeepsEarlierReplies = true });

    [Fact]
    public void An_answer_before_the_leaders_first_commit_misses_an_entry() => Finds(
        ReadModel.EntryMissed,
        new WitnessModel(new JointDoubtModel("abc", "abd", Small)) { AwaitsCommit = false });

    private static bool Confirms(
        ReadQuorum quorum, List<TermReply> replies, Func<TermReply, TermReply> bend) =>
        ReadRule.ConfirmsAnswer(quorum, [.. replies.Select(bend)]);

    private void FindsDeposed(string from, string to, Func<ReadQuorum, List<TermReply>, bool> rule) => Finds(
        ReadModel.Deposed,
        new WitnessModel(new JointDoubtModel(from, to, Small with { Faults = 0 })) { Confirms = rule });

    private void Finds(string? fault, WitnessModel model)
    {
        var result = StateSearch.Run(model, only: fault);

        output.WriteLine($"{result}");
        Assert.True(fault == result.Broken, $"{result}");
    }
}
