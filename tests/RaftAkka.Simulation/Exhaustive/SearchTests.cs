using Xunit.Abstractions;

namespace RaftAkka.Simulation.Exhaustive;

/// <summary>
/// The promises hold in every state of each model. Each test states its bounds.
/// The long runs have the larger ones.
/// </summary>
/// <remarks>
/// The models of the bootstrap lose any number of disks, but only "losses" of them while an election runs.
/// Those of joint doubts, identities and spares begin with an elected leader, and their logs also have each
/// leader's first entry and the changes of members. With identities and spares, the leader may take any
/// member for silent and promote any learner, which allows more than the product does.
/// <para>
/// Only the models of reads have a delay between a request and its answer. All models but those of the
/// bootstrap leave out failed elections, and the work of the last term's leader. Only
/// <see cref="DoubtModel"/> has a leader's unsynced entries.
/// </para>
/// </remarks>
public sealed class SearchTests(ITestOutputHelper output)
{
    [Theory]
    [InlineData(2, 3, 3)]
    [InlineData(3, 3, 3)]
    [InlineData(4, 2, 2)]
    [InlineData(5, 2, 2)]
    public void Doubtful_votes_lose_no_entry_and_elect_a_leader_after_a_power_cut(
        int voters, int terms, int entries) => Holds(new DoubtModel(voters, terms, entries));

    [Theory]
    [InlineData(2, 1, 2)]
    [InlineData(3, 0, 1)]
    [Needs(Need.LongRun)]
    public void Doubtful_votes_lose_no_entry_while_the_voters_change(int terms, int commands, int faults) =>
        Holds(new JointDoubtModel("abc", "abd", new Bounds(terms, commands, faults)));

    [Theory]
    [InlineData(2, 1, 2)]
    [InlineData(3, 0, 1)]
    [Needs(Need.LongRun)]
    public void New_identities_lose_no_entry_and_evict_no_member(int terms, int commands, int faults) =>
        Holds(new IdentityModel(voters: 3, new Bounds(terms, commands, faults)));

    [Theory]
    [InlineData(1, 3, 0)]
    [InlineData(2, 2, 1)]
    public void Spares_lose_no_entry_and_keep_the_number_of_voters(int spares, int terms, int commands) =>
        Holds(new SpareModel(voters: 3, spares, new Bounds(terms, commands, Faults: 0)));

    [Theory]
    [InlineData("abc", "abd")]
    [InlineData("abc", "bc")]
    [InlineData("ab", "b")]
    public void A_followers_request_confirms_no_stale_read_while_the_voters_change(string from, string to) =>
        Holds(new ReadModel(new JointDoubtModel(from, to, new Bounds(Terms: 2, Commands: 0, Faults: 1))));

    [Fact, Needs(Need.LongRun)]
    public void A_followers_request_confirms_no_stale_read_after_a_crash_or_a_lost_disk()
    {
        var bounds = new Bounds(Terms: 3, Commands: 0, Faults: 1);

        Holds(new ReadModel(new JointDoubtModel("abc", "abd", bounds)));
        Holds(new ReadModel(new JointDoubtModel("abc", "bc", bounds)));
        Holds(new ReadModel(new IdentityModel(voters: 3, bounds)));
    }

    [Fact]
    public void Lists_of_members_found_one_cluster() =>
        Holds(new MembersListModel(servers: 3, terms: 3, losses: 1));

    [Theory]
    [InlineData(3, 0)]
    [InlineData(2, 1)]
    public void Init_founds_one_cluster(int voters, int spares) =>
        Holds(new InitModel(voters, spares, terms: 2, losses: 1));

    [Fact]
    public void Init_founds_only_with_agreement_whatever_discovery_finds() =>
        Holds(new InitModel(voters: 2, spares: 0, terms: 2, losses: 1) { FindsAll = false });

    [Fact, Needs(Need.LongRun)]
    public void Doubtful_votes_are_safe_within_larger_bounds() =>
        Holds(new JointDoubtModel("abc", "abd", new Bounds(Terms: 3, Commands: 1, Faults: 1)));

    [Fact, Needs(Need.LongRun)]
    public void Repairs_are_safe_within_larger_bounds()
    {
        Holds(new IdentityModel(voters: 3, new Bounds(Terms: 3, Commands: 1, Faults: 1)));
        Holds(new IdentityModel(voters: 3, new Bounds(Terms: 3, Commands: 0, Faults: 2)));
        Holds(new SpareModel(voters: 3, spares: 1, new Bounds(Terms: 3, Commands: 1, Faults: 0)));
    }

    [Fact, Needs(Need.LongRun)]
    public void Founding_is_safe_within_larger_bounds()
    {
        Holds(new MembersListModel(servers: 4, terms: 1, losses: 0));
        Holds(new InitModel(voters: 3, spares: 1, terms: 2, losses: 0));
        Holds(new InitModel(voters: 3, spares: 0, terms: 1, losses: 0) { FindsAll = false });
    }

    private void Holds<TState>(IModel<TState> model) where TState : class
    {
        var result = StateSearch.Run(model);

        output.WriteLine($"{result}");
        Assert.True(result.Broken is null, $"{result}");
    }
}
