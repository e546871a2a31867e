using RaftAkka.Protocol.Rules;
using Xunit.Abstractions;

namespace RaftAkka.Simulation.Exhaustive;

/// <summary>The <see cref="StartRule"/> keeps its promises, and the search finds each planted bug.</summary>
public sealed class StartSearchTests(ITestOutputHelper output)
{
    [Theory]
    [InlineData(3, 1, 3)]
    [InlineData(1, 2, 2)]
    [InlineData(2, 2, 0)]
    public void Empty_servers_get_one_whole_state_or_none(int nodes, int groups, int losses)
    {
        foreach (var restore in Enum.GetValues<RestoreSetting>())
            Finds(null, new StartModel(nodes, groups, losses) { Restore = restore });
        Finds(null, new StartModel(nodes, groups, losses) { IsSourceForeign = true });
    }

    [Fact, Needs(Need.LongRun)]
    public void Two_groups_are_safe_within_larger_bounds() =>
        Empty_servers_get_one_whole_state_or_none(nodes: 2, groups: 2, losses: 2);

    [Fact]
    public void A_target_that_has_not_answered_is_not_empty() => Finds(
        StartModel.EmptyBesideBackups,
        Believing(facts =>
            facts.Target == TargetState.Unknown ? facts with { Target = TargetState.Empty } : facts));

    [Fact]
    public void A_vote_that_ignores_the_backups_founds_an_empty_cluster() =>
        Finds(StartModel.EmptyBesideBackups, Deciding(decision => decision with { MayElectEmpty = true }));

    [Fact]
    public void A_restore_that_leaves_out_silent_servers_makes_two_states() => Finds(
        StartModel.TwoStates,
        Believing(facts => facts with { Answers = [.. facts.Answers!.Where(answer => answer is not null)] }));

    [Fact]
    public void A_restore_that_overlooks_a_restored_server_makes_two_states() => Finds(
        StartModel.TwoStates,
        Believing(facts => facts with
        {
            Answers = [.. facts.Answers!.Select(one => one is null ? null : one with { IsRestored = false })],
        }));

    [Fact]
    public void Entries_that_pass_for_a_restore_found_a_cluster_with_a_part() => Finds(
        StartModel.FromPart,
        Believing(facts => facts.Log == OwnLog.Other ? facts with { Log = OwnLog.Restored } : facts));

    [Fact]
    public void A_server_that_lists_an_empty_target_only_once_blocks_the_restore() => Finds(
        StartModel.Stuck,
        new StartModel(nodes: 2, groups: 1, losses: 0)
        {
            Decide = facts =>
                StartRule.Decide(facts) with { ListsTarget = facts.Target == TargetState.Unknown },
        });

    [Theory]
    [InlineData(StartModel.GroupLost)]
    [InlineData(StartModel.HalfRestored)]
    public void Groups_that_are_judged_alone_lose_one(string fault) =>
        Finds(fault, Believing(facts => facts with { Siblings = [] }, groups: 2));

    [Fact]
    public void A_sibling_whose_log_does_not_count_blocks_a_first_start() => Finds(
        StartModel.Stuck,
        Believing(
            facts => facts with { Siblings = [.. facts.Siblings.Select(one => one with { HasLog = false })] },
            groups: 2));

    [Fact]
    public void Any_name_that_passes_for_a_rehearsal_takes_foreign_data() => Finds(
        StartModel.Foreign,
        new StartModel(nodes: 2, groups: 1, losses: 0)
        {
            IsSourceForeign = true,
            Decide = facts => StartRule.Decide(facts with { IsSourceForeign = false }),
        });

    [Fact]
    public void An_election_that_does_not_wait_for_the_target_is_unknown_there() =>
        Finds(StartModel.Untold, Believing(facts => facts with { MustTellTarget = false }));

    private static StartModel Believing(Func<StartFacts, StartFacts> wrong, int groups = 1) =>
        new(nodes: 2, groups, losses: 1) { Decide = facts => StartRule.Decide(wrong(facts)) };

    private static StartModel Deciding(Func<StartDecision, StartDecision> wrong) =>
        new(nodes: 2, groups: 1, losses: 1) { Decide = facts => wrong(StartRule.Decide(facts)) };

    private void Finds(string? fault, StartModel model)
    {
        var result = StateSearch.Run(model, only: fault);

        output.WriteLine($"{result}");
        Assert.True(fault == result.Broken, $"{result}");
    }
}
