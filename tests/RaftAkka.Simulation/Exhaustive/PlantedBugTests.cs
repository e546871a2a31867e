using RaftAkka.Protocol.Rules;
using RaftAkka.Server.State;
using Xunit.Abstractions;

namespace RaftAkka.Simulation.Exhaustive;

/// <summary>The search finds each planted bug. The test's output has the steps.</summary>
public sealed class PlantedBugTests(ITestOutputHelper output)
{
    private static readonly Bounds Small = new(Terms: 2, Commands: 1, Faults: 1);

    // No fault follows the last election, so a server that forgets term 2 needs a third one.
    private static readonly Bounds ThreeTerms = new(Terms: 3, Commands: 0, Faults: 1);

    [Theory]
    [InlineData(3)]
    [InlineData(5)]
    public void Without_the_doubt_rule_a_committed_entry_is_lost(int voters) =>
        Finds(DoubtModel.EntryLost, new DoubtModel(voters, 2, 2) { HeedsDoubt = false });

    [Fact]
    public void Without_a_copy_of_term_and_vote_a_term_has_two_leaders() =>
        Finds(DoubtModel.TwoLeaders, new DoubtModel(3, 2, 2) { KeepsVote = false });

    [Fact]
    public void A_doubt_that_a_second_crash_ends_loses_an_entry() =>
        Finds(DoubtModel.EntryLost, new DoubtModel(3, 2, 2) { KeepsDoubt = false });

    [Fact]
    public void A_doubt_that_any_append_ends_loses_an_entry() =>
        Finds(DoubtModel.EntryLost, new DoubtModel(3, 3, 3) { IsUpToDate = (_, _, _) => true });

    [Fact]
    public void Counting_only_sure_votes_leaves_no_leader_after_a_power_cut() => Finds(
        DoubtModel.NoLeader,
        new DoubtModel(3, 2, 2) { Elects = (members, _, isSure) => members.HasMajority(isSure) });

    [Fact]
    public void A_doubt_that_an_entry_of_its_own_term_covers_loses_an_entry() => Finds(
        RaftModel.EntryLost,
        new JointDoubtModel("abc", "abd", Small) { Covers = (doubt, last, _) => last.Term >= doubt });

    [Fact]
    public void A_doubt_that_an_entry_of_its_own_term_ends_loses_an_entry() => Finds(
        RaftModel.EntryLost,
        new JointDoubtModel("abc", "abd", Small)
        {
            IsUpToDate = (doubt, matched, _) => matched.Term >= doubt,
        });

    [Fact]
    public void An_empty_server_that_counts_under_its_old_id_loses_an_entry() => Finds(
        RaftModel.EntryLost,
        new IdentityModel(3, Small) { Rules = new ServerRules { IsDisk = (_, _) => true } });

    [Fact]
    public void A_late_request_that_counts_evicts_a_repaired_server() =>
        Finds(IdentityModel.Evicted, new IdentityModel(3, Small) { Rules = new HeedsLateRequests() });

    [Fact]
    public void An_identity_from_an_unsettled_leader_costs_the_files_too_early() =>
        Finds(IdentityModel.SetAsideEarly, new IdentityModel(3, Small) { AwaitsCommit = false });

    [Fact]
    public void A_copy_that_claims_the_seat_of_a_voter_loses_an_entry() => Finds(
        RaftModel.EntryLost,
        new IdentityModel(3, Small with { Faults = 2 })
        {
            Claims = (reserved, _, seat) => ReservationRule.Decide(reserved, isOfThisStart: true, seat),
        });

    [Fact]
    public void A_reservation_that_a_crash_ends_wastes_an_identity() => Finds(
        IdentityModel.IdWasted,
        new IdentityModel(3, Small)
        {
            Claims = (reserved, isOfThisStart, seat) =>
                ReservationRule.Decide(reserved, isOfThisStart, seat with { Role = MemberRole.Voter }),
        });

    [Fact]
    public void A_new_identity_without_a_healthy_majority_is_stuck() =>
        Finds(RepairModel.Stuck, new IdentityModel(3, Small) { Rules = new NeedsNoMajority() });

    [Fact]
    public void A_spare_without_a_healthy_majority_is_stuck() =>
        Finds(RepairModel.Stuck, new SpareModel(3, 1, Small) { Rules = new NeedsNoMajority() });

    [Fact]
    public void A_spare_that_takes_over_without_a_joint_configuration_loses_an_entry() => Finds(
        RaftModel.EntryLost,
        new SpareModel(3, 1, Small) { Rules = new ServerRules { ChangeMembers = SkipJoint } });

    [Fact]
    public void A_removal_before_the_promotion_of_the_spare_shrinks_the_cluster() => Finds(
        SpareModel.Shrunk,
        new SpareModel(3, 1, Small) { TakeOver = (silent, _) => [new MemberChange.Remove(silent)] });

    [Fact]
    public void A_request_of_a_later_term_that_counts_confirms_a_deposed_leader() => FindsInReads(
        ReadModel.Deposed,
        (members, request) =>
            ReadRule.ConfirmsRequest(members, request with { FollowerTerm = request.LeaderTerm }));

    [Fact]
    public void A_request_that_counts_before_the_leaders_first_commit_misses_an_entry() => FindsInReads(
        ReadModel.EntryMissed,
        (members, request) => ReadRule.ConfirmsRequest(members, request with { KnowsCommitted = true }));

    [Fact]
    public void A_request_of_a_learner_that_counts_confirms_a_deposed_leader() => FindsInReads(
        ReadModel.Deposed,
        (members, request) => ReadRule.ConfirmsRequest(members, request)
            || (members.Find(request.Follower)?.Role == MemberRole.Learner
                && ReadRule.ConfirmsRequest(members, request with { Follower = Row.Name(1) })));

    [Fact]
    public void A_request_that_needs_only_the_new_majority_confirms_a_deposed_leader() => FindsInReads(
        ReadModel.Deposed,
        (members, request) =>
            ReadRule.ConfirmsRequest(members.IsJoint ? members.LeaveJoint() : members, request));

    [Fact]
    public void A_request_from_an_empty_disk_that_counts_confirms_a_deposed_leader() => Finds(
        ReadModel.Deposed,
        new ReadModel(new IdentityModel(3, ThreeTerms))
        {
            Confirms = (members, request) =>
                ReadRule.ConfirmsRequest(members, request with { IsFromKnownDisk = true }),
        });

    [Fact]
    public void Without_a_copy_of_the_term_a_doubtful_follower_confirms_a_deposed_leader() => Finds(
        ReadModel.Deposed,
        new ReadModel(new JointDoubtModel("abc", "abd", ThreeTerms) { KeepsTerm = false }));

    [Fact]
    public void A_late_request_that_serves_later_reads_confirms_a_deposed_leader() => Finds(
        ReadModel.Deposed,
        new ReadModel(new JointDoubtModel("abc", "abd", Small)) { ServesLaterReads = true });

    [Fact]
    public void A_first_election_by_a_majority_founds_a_twin() =>
        Finds(FoundingModel.Twin, new MembersListModel(3, terms: 2, losses: 0) { NeedsAll = false });

    [Fact]
    public void A_server_with_data_that_votes_for_an_empty_one_founds_a_twin() => Finds(
        FoundingModel.Twin,
        new MembersListModel(3, terms: 2, losses: 0)
        {
            Vote = (state, _, candidate, term, last) => VoteRule.Grants(state, last, candidate, term, last),
        });

    [Fact]
    public void Lists_that_are_not_compared_found_a_cluster_without_agreement() => Finds(
        FoundingModel.NotAgreed,
        new MembersListModel(3, terms: 1, losses: 0) { Agrees = (_, _, _, _) => true });

    [Fact]
    public void An_init_that_leaves_out_silent_servers_founds_a_twin() =>
        Finds(FoundingModel.Twin, new InitModel(3, spares: 0, terms: 1, losses: 0) { AwaitsAnswers = false });

    [Fact]
    public void An_init_that_ignores_the_data_of_a_spare_founds_a_twin() => Finds(
        FoundingModel.Twin, new InitModel(2, spares: 1, terms: 2, losses: 0) { ShowsCluster = _ => false });

    [Fact]
    public void A_server_that_overlooks_the_founding_id_in_a_message_accepts_init() => Finds(
        InitModel.Ignored,
        new InitModel(2, spares: 0, terms: 1, losses: 0) { FindsAll = false, TellsOfCluster = _ => false });

    [Fact]
    public void A_server_that_goes_only_by_its_data_accepts_init() => Finds(
        InitModel.Ignored,
        new InitModel(2, spares: 0, terms: 1, losses: 0)
        {
            FindsAll = false,
            StandingOf = (hasData, _, isTold) => FoundingRule.StandingOf(hasData, hasHeard: false, isTold),
        });

    [Fact]
    public void An_election_that_outlasts_its_list_founds_a_cluster_without_agreement() => Finds(
        FoundingModel.NotAgreed,
        new InitModel(3, spares: 0, terms: 1, losses: 0) { FindsAll = false, HeedsNewList = false });

    // No bug is planted here. This shows that the limit in docs/internals/rules.md is real.
    [Fact]
    public void Two_disks_that_are_lost_during_the_first_election_allow_a_twin() =>
        Finds(FoundingModel.Twin, new MembersListModel(3, terms: 2, losses: 2));

    private static MembershipDecision SkipJoint(
        Configuration current, bool isCommitted, bool knowsCommitted, IReadOnlyList<MemberChange> changes)
    {
        var decision = MembershipRules.Decide(current, isCommitted, knowsCommitted, changes);
        return decision is MembershipDecision.Accepted { Next.IsJoint: true } accepted
            ? new MembershipDecision.Accepted(accepted.Next.LeaveJoint())
            : decision;
    }

    private void FindsInReads(string fault, Func<Configuration, ReadRequestFacts, bool> confirms) =>
        Finds(fault, new ReadModel(new JointDoubtModel("abc", "abd", Small)) { Confirms = confirms });

    private void Finds<TState>(string fault, IModel<TState> model) where TState : class
    {
        var result = StateSearch.Run(model, only: fault);

        output.WriteLine($"{result}");
        Assert.Equal(fault, result.Broken);
    }

    private sealed record HeedsLateRequests : ServerRules
    {
        public override bool IsCurrent(LogIndex seen, LogIndex present) => true;
    }

    private sealed record NeedsNoMajority : ServerRules
    {
        public override IEnumerable<(HealingGuard Guard, string Facts)> Obstacles(
            Configuration members, Member? seat, Func<ServerId, MemberHealth> health) =>
            base.Obstacles(members, seat, health).Where(found => found.Guard != HealingGuard.HealthyMajority);
    }
}
