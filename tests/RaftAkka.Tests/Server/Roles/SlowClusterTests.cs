using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.Roles;

/// <summary>A server among slow links and disks takes nobody for dead who is only slow.</summary>
public sealed class SlowClusterTests : ServerStory
{
    [Fact]
    public void The_timeout_of_an_election_starts_when_the_own_vote_is_durable()
    {
        AsksForPreVotes(term: 4);
        Ann.PreVotes(proposed: 5);
        Wait(1000);

        Disk.CatchesUp();
        Wait(240);

        Assert.Equal((ServerRole.Candidate, 5), Role());
    }

    [Fact]
    public void A_vote_after_the_timeout_still_wins_the_term()
    {
        Campaigns(term: 5);
        Wait(3000);
        Assert.Equal((ServerRole.PreCandidate, 5), Role());

        Ann.Votes(term: 5);

        Assert.Equal((ServerRole.Leader, 5), Role());
    }

    [Fact]
    public void A_voter_neither_campaigns_nor_grants_a_pre_vote_while_it_syncs_its_vote()
    {
        Follows(term: 4);
        Ann.AsksForVote(5, Id(0, 0));
        Wait(400);

        Bea.AsksForPreVote(6, Id(0, 0));
        Assert.False(Bea.Hears<PreVoteReply>().Granted);
        Wait(600);
        Disk.CatchesUp();
        Wait(240);

        Assert.Equal((ServerRole.Follower, 5), Role());
    }

    [Fact]
    public void Failed_elections_lengthen_the_timeout_until_an_entry_is_committed()
    {
        Follows(term: 1);
        VotesForAnn(2, 3, 4, 5);
        Wait(1900);
        Assert.Equal((ServerRole.Follower, 5), Role());

        Ann.Appends(5, Id(0, 0), Entries(1, 5), commit: 1);
        Disk.CatchesUp();

        Wait(510);
        Assert.Equal(ServerRole.PreCandidate, Role().Role);
        Bea.PreVotes(6);
        Disk.CatchesUp();
        WaitUntil(ServerRole.PreCandidate);
    }

    // Seed 785976948 of the workload "slow": this voter deposed the leader that it had just elected.
    [Fact]
    public void A_repeated_request_for_its_vote_does_not_shorten_the_timeout_of_a_voter()
    {
        Follows(term: 1);
        VotesForAnn(2, 3, 4, 5);

        Ann.AsksForVote(5, Id(0, 0));
        Wait(1900);

        Assert.Equal((ServerRole.Follower, 5), Role());
        Wait(2200);
        Assert.Equal((ServerRole.PreCandidate, 5), Role());
    }

    [Fact]
    public void A_candidate_with_a_long_timeout_asks_again_for_a_missing_vote()
    {
        Follows(term: 1);
        VotesForAnn(2, 3, 4, 5);
        Wait(5000);
        Bea.PreVotes(6);
        Disk.CatchesUp();
        ForgetAllThatWasSaid();

        Wait(510);

        Assert.Equal(6, Bea.Hears<RequestVote>().Header.Term.Value);
        Assert.Equal((ServerRole.Candidate, 6), Role());
    }

    [Fact]
    public void A_follower_stays_and_refuses_pre_votes_while_the_leaders_bytes_arrive()
    {
        FollowsAnn(term: 5);
        Ann.IsBusy = true;
        Wait(60_000);

        Bea.AsksForPreVote(6, Id(0, 0));
        Assert.False(Bea.Hears<PreVoteReply>().Granted);

        Ann.IsBusy = false;
        WaitUntil(ServerRole.PreCandidate);
    }

    [Fact]
    public void A_busy_connection_without_any_message_of_the_leader_counts_for_three_minutes()
    {
        FollowsAnn(term: 5);
        Ann.IsBusy = true;

        Wait(181_000);

        Assert.Equal((ServerRole.PreCandidate, 5), Role());
    }

    [Fact]
    public void A_leader_that_has_stepped_down_gets_a_pre_vote_over_its_busy_connection()
    {
        FollowsAnn(term: 5);
        Ann.IsBusy = true;

        Ann.AsksForPreVote(6, Id(0, 0), term: 5);

        Assert.True(Ann.Hears<PreVoteReply>().Granted);
    }

    [Fact]
    public void A_leader_stays_while_a_majority_receives_its_bytes()
    {
        LeadsInHarmony(term: 5);
        Ann.IsBusy = true;
        Wait(60_000);
        Assert.Equal((ServerRole.Leader, 5), Role());

        Ann.IsBusy = false;
        Wait(600);

        Assert.NotEqual(ServerRole.Leader, Role().Role);
    }

    [Fact]
    public void A_leader_waits_three_seconds_for_a_sign_of_its_first_large_entry()
    {
        LeadsInHarmony(term: 5);
        Cora.Proposes(1, new string('x', 20_000));
        Disk.CatchesUp();
        Wait(2900);
        Assert.Equal((ServerRole.Leader, 5), Role());

        Wait(200);

        Assert.NotEqual(ServerRole.Leader, Role().Role);
    }

    [Fact]
    public void On_a_link_that_has_been_fast_a_large_entry_gets_no_more_time()
    {
        LeadsInHarmony(term: 5);
        Cora.Proposes(1, new string('x', 20_000));
        AllAccept(5, 2);
        Cora.Proposes(2, new string('x', 20_000));

        Wait(600);

        Assert.NotEqual(ServerRole.Leader, Role().Role);
    }

    [Fact]
    public void A_repeated_request_for_a_slow_transfer_gets_its_result()
    {
        LeadsInHarmony(term: 5);
        Clem.Says(new TransferLeadership(Cluster, Group, 1, Ann.Id));
        Clem.Says(new TransferLeadership(Cluster, Group, 2, Ann.Id));

        Ann.AsksForVote(6, Id(1, 5), isTransfer: true);

        Assert.Equal(new LeadershipTransferred(2, Ann.Id), Clem.Hears<LeadershipTransferred>());
    }

    [Fact]
    public void A_rival_that_has_withdrawn_still_wins_with_a_late_vote()
    {
        Campaigns(term: 5);
        Ann.Votes(term: 5, granted: false);
        WaitUntil(ServerRole.PreCandidate);

        Ann.AsksForPreVote(6, Id(0, 0), term: 5);
        Assert.Equal((ServerRole.Follower, 5), Role());

        Bea.Votes(term: 5);

        Assert.Equal((ServerRole.Leader, 5), Role());
    }

    [Fact]
    public void A_leader_waits_three_seconds_longer_while_another_connection_fills_its_link()
    {
        LeadsInHarmony(term: 5);
        Tim.IsBusy = true;   // It is no member.
        Wait(3400);
        Assert.Equal((ServerRole.Leader, 5), Role());

        Wait(200);

        Assert.NotEqual(ServerRole.Leader, Role().Role);
    }

    [Fact]
    public void With_long_round_trips_a_silent_leader_gets_time_for_a_lost_packet()
    {
        FollowsAnn(term: 5);
        WaitUntil(ServerRole.PreCandidate);
        Wait(200);
        Bea.PreVotes(6);
        Wait(500);
        Bea.PreVotes(6);
        Assert.Equal((ServerRole.PreCandidate, 5), Role());

        Wait(150);
        Bea.PreVotes(6);

        Assert.Equal((ServerRole.Candidate, 6), Role());
    }

    [Fact]
    public void A_busy_connection_renews_no_lease()
    {
        Settings = Settings with { Reads = RaftAkka.Settings.ReadMode.Lease };
        LeadsInHarmony(term: 5);
        ForBeats(3, () => Ann.Accepts(5, 1, LatestRoundOfAnn(), lease: 250));
        Cora.Reads(1);
        Assert.NotEmpty(Machine.HearsAll());

        Ann.IsBusy = true;
        Wait(1000);
        Cora.Reads(2);

        Machine.HearsNothing();
    }

    [Fact]
    public void Slow_syncs_are_named_and_depose_no_leader()
    {
        LeadsInHarmony(term: 5);

        for (var batch = 1; batch <= 3; batch++)
        {
            Cora.Proposes(batch);
            ForBeats(20, () => Ann.Accepts(5, batch + 1));
            Disk.CatchesUp();
            MachineApplies();
        }

        Assert.DoesNotContain(Ann.HearsAll(), message => message is TimeoutNow);
        Assert.Equal(DiskState.Slow, Status().Disk);
        Assert.Contains(
            Status().Problems, problem => problem.Contains("syncs took 1000 ms", StringComparison.Ordinal));
    }

    private int LatestRoundOfAnn() =>
        (int)(Ann.HearsAll().OfType<AppendEntries>().LastOrDefault()?.Round.Value ?? 0);

    private void VotesForAnn(params int[] terms)
    {
        foreach (var term in terms)
        {
            Ann.AsksForVote(term, Id(0, 0));
            Disk.CatchesUp();
        }
    }
}
