using RaftAkka.Client.Connections;

namespace RaftAkka.Tests.Client.Connections;

public sealed class ClusterMapTests
{
    private static readonly ServerId A = new("a"), B = new("b");

    private readonly ClusterMap _map = new(["seed:1"]);

    [Fact]
    public void A_leader_of_a_later_term_replaces_one_of_an_earlier_term()
    {
        Assert.True(_map.Learn(View(3, A), B));
        Assert.False(_map.Learn(View(2, B), B));
        Assert.Equal(A, _map.Leader);
        Assert.True(_map.Learn(View(4, B), A));
        Assert.Equal(B, _map.Leader);
    }

    // Each dead member that is asked before the leader costs a membership change one server timeout.
    [Fact]
    public void The_leader_is_asked_before_voters_and_those_before_replicas()
    {
        MemberAddress[] members = [new(new ServerId("r"), "r:1") { Role = MemberRole.Replica }, new(A, "a:1"), new(B, "b:1")];

        _map.Learn(new ClusterView(new Term(3), B, members), B);

        Assert.Equal(["b:1", "a:1", "r:1", "seed:1"], _map.LeaderFirst);
    }

    // No term of one cluster has two leaders: this is another cluster, set up under the same name.
    [Fact]
    public void A_leader_that_names_another_one_of_its_own_term_is_believed()
    {
        _map.Learn(View(1, A), A);

        Assert.True(_map.Learn(View(1, B), A));
        Assert.Equal(B, _map.Leader);
    }

    // A recreated cluster starts with low terms. The message may also be an old one, and the leader's own claim follows.
    [Fact]
    public void A_leader_that_reports_an_earlier_term_must_confirm_its_leadership()
    {
        _map.Learn(View(3, A), A);

        Assert.False(_map.Learn(View(2, B), A));
        Assert.Null(_map.Leader);

        Assert.True(_map.Learn(View(3, A), A));
        Assert.Equal(A, _map.Leader);
    }

    [Fact]
    public void Only_the_leader_itself_can_deny_that_it_leads()
    {
        _map.Learn(View(3, A), B);
        _map.Learn(View(4, null), B);
        Assert.Equal(A, _map.Leader);

        _map.Learn(View(4, null), A);
        Assert.Null(_map.Leader);
    }

    // Seed 714510: the server belonged to a new cluster under the same name, and the client asked it forever.
    [Fact]
    public void A_leader_that_denies_in_an_earlier_term_is_not_followed()
    {
        _map.Learn(View(3, A), B);

        _map.Learn(View(1, null), A);
        Assert.Null(_map.Leader);

        Assert.True(_map.Learn(View(3, A), A));   // The denial was older than its election.
    }

    [Fact]
    public void After_a_denial_only_the_server_itself_can_claim_that_term_again()
    {
        _map.Learn(View(3, A), B);
        _map.Learn(View(3, null), A);
        Assert.False(_map.Learn(View(3, A), B));
        Assert.Null(_map.Leader);

        Assert.True(_map.Learn(View(3, A), A));   // The denial was older, and overtaken.
        Assert.Equal(A, _map.Leader);
    }

    [Fact]
    public void The_members_of_the_latest_term_replace_the_seeds_which_remain_a_fallback()
    {
        Assert.Equal(["seed:1"], _map.Addresses);
        _map.Learn(new ClusterView(new Term(2), null, [new MemberAddress(A, "a:1")]), A);
        _map.Learn(new ClusterView(new Term(1), null, [new MemberAddress(B, "b:1")]), B);

        Assert.Equal(["a:1"], _map.Addresses);
        Assert.Equal(["a:1", "seed:1"], _map.AllAddresses);
        Assert.Equal("a:1", _map.AddressOf(A));
        Assert.Null(_map.AddressOf(B));
    }

    [Fact]
    public void A_lagging_server_does_not_bring_back_removed_members()
    {
        _map.Learn(Members(term: 2, index: 7, leader: null, "b:1"), A);
        _map.Learn(Members(term: 3, index: 6, leader: B, "a:1"), A);

        Assert.Equal(["b:1"], _map.Addresses);
    }

    [Fact]
    public void A_leader_can_revoke_a_change_that_was_not_committed()
    {
        _map.Learn(Members(term: 2, index: 7, leader: null, "b:1"), A);
        _map.Learn(Members(term: 3, index: 6, leader: B, "a:1"), B);

        Assert.Equal(["a:1"], _map.Addresses);
    }

    [Fact]
    public void A_former_leader_does_not_bring_back_removed_members()
    {
        _map.Learn(Members(term: 3, index: 7, leader: null, "b:1"), A);
        _map.Learn(Members(term: 2, index: 6, leader: B, "a:1"), B);

        Assert.Equal(["b:1"], _map.Addresses);
    }

    private static ClusterView View(int term, ServerId? leader) => new(new Term(term), leader, []);

    private static ClusterView Members(int term, int index, ServerId? leader, string address) =>
        new(new Term(term), leader, [new MemberAddress(A, address)]) { MembersIndex = new(index) };
}
