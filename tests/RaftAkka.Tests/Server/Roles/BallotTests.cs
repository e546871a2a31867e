using RaftAkka.Server.Roles;
using RaftAkka.Testing;
using RaftAkka.Tests.Server.Cast;

namespace RaftAkka.Tests.Server.Roles;

/// <summary>The votes of one election.</summary>
public sealed class BallotTests
{
    [Fact]
    public void A_majority_decides_and_a_duplicate_vote_counts_once()
    {
        var ballot = new Ballot(Logs.Members("ann bea cid sam"), isBootstrap: false);
        ballot.Grant(ServerFixture.Ann, default);
        ballot.Grant(ServerFixture.Ann, default);
        ballot.Grant(ServerFixture.Bea, default);
        Assert.False(ballot.HasQuorum);

        ballot.Grant(ServerStory.Sam, default);
        Assert.True(ballot.HasQuorum);
    }

    [Fact]
    public void A_bootstrap_needs_the_votes_of_all_servers()
    {
        var ballot = new Ballot(Logs.Members("ann bea sam"), isBootstrap: true);
        ballot.Grant(ServerFixture.Ann, new DiskId(1));
        ballot.Grant(ServerStory.Sam, new DiskId(3));
        Assert.False(ballot.HasQuorum);
        Assert.Equal([ServerFixture.Bea], ballot.Missing);

        ballot.Grant(ServerFixture.Bea, new DiskId(2));
        Assert.True(ballot.HasQuorum);
        Assert.Equal(new DiskId(2), ballot.DiskOf(ServerFixture.Bea));
    }

    [Fact]
    public void Votes_for_one_list_of_founders_do_not_found_a_cluster_with_another()
    {
        var ballot = new Ballot(Logs.Members("ann sam"), isBootstrap: true)
        {
            PresentMembers = () => Logs.Members("bea sam"),
        };

        ballot.Grant(ServerFixture.Ann, new DiskId(1));
        ballot.Grant(ServerStory.Sam, new DiskId(3));

        Assert.False(ballot.HasQuorum);
    }
}
