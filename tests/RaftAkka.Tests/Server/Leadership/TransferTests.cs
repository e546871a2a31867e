using RaftAkka.Machine;
using RaftAkka.Peers;
using RaftAkka.Server.Messages;
using RaftAkka.Settings;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.Leadership;

/// <summary>Leadership transfer (dissertation §3.10).</summary>
public sealed class TransferTests : ServerStory
{
    [Fact]
    public void An_up_to_date_target_gets_TimeoutNow_at_once()
    {
        LeadsInHarmony(term: 5);

        Clem.Says(new TransferLeadership(Cluster, Group, 7, Bea.Id));

        Assert.Equal(new Term(5), Bea.Hears<TimeoutNow>().Header.Term);
        Ann.HearsNothing();
        Clem.HearsNothing();
    }

    [Fact]
    public void A_lagging_target_is_brought_up_to_date_first()
    {
        Leads(term: 5);
        Ann.Accepts(5, 1);
        Ann.HearsAll();

        Clem.Says(new TransferLeadership(Cluster, Group, 7, Bea.Id));
        Assert.DoesNotContain(Bea.HearsAll(), message => message is TimeoutNow);
        Bea.Accepts(5, 1, applied: 1);

        Assert.Contains(Bea.HearsAll(), message => message is TimeoutNow);
    }

    [Fact]
    public void Without_a_named_target_the_most_up_to_date_reachable_voter_is_chosen()
    {
        LeadsInHarmony(term: 5);
        Cora.Proposes(1);
        Disk.CatchesUp();
        Bea.Accepts(5, 2, applied: 2);
        ForgetAllThatWasSaid();

        Clem.Says(new TransferLeadership(Cluster, Group, 7, null));

        Bea.Hears<TimeoutNow>();
        Ann.HearsNothing();
    }

    [Fact]
    public void A_deposed_leader_reports_the_new_one()
    {
        LeadsInHarmony(term: 5);
        Clem.Says(new TransferLeadership(Cluster, Group, 7, Bea.Id));

        Bea.AsksForVote(6, Id(1, 5), isTransfer: true);

        Assert.Equal(new LeadershipTransferred(7, Bea.Id), Clem.Hears<LeadershipTransferred>());
    }

    [Fact]
    public void Commands_that_arrive_during_a_transfer_are_refused_if_it_succeeds()
    {
        LeadsInHarmony(term: 5);
        Clem.Says(new TransferLeadership(Cluster, Group, 7, Bea.Id));

        Cora.Proposes(1);
        Disk.HearsNothing();
        Bea.AsksForVote(6, Id(1, 5), isTransfer: true);

        Assert.Equal((1, RefusalReason.NotLeader), Refusal(Cora.Hears<ProposalRefused>()));
    }

    [Fact]
    public void If_the_target_does_not_win_the_leader_continues_after_an_election_timeout()
    {
        LeadsInHarmony(term: 5);
        Clem.Says(new TransferLeadership(Cluster, Group, 7, Bea.Id));
        Cora.Proposes(1);

        ForBeats(6, () => Ann.Accepts(5, 1));

        Assert.Contains("bea did not win an election", Clem.Hears<LeadershipNotTransferred>().Facts, StringComparison.Ordinal);
        Assert.Equal(At(2), Disk.Takes().Entries.Last.Index);
        Assert.Equal((ServerRole.Leader, 5), Role());
    }

    [Fact]
    public void A_target_that_does_not_catch_up_never_gets_TimeoutNow()
    {
        Leads(term: 5);
        Ann.Accepts(5, 1);
        Clem.Says(new TransferLeadership(Cluster, Group, 7, Bea.Id));

        ForBeats(6, () => Ann.Accepts(5, 1));

        Assert.Contains("bea did not catch up", Clem.Hears<LeadershipNotTransferred>().Facts, StringComparison.Ordinal);
        Assert.DoesNotContain(Bea.HearsAll(), message => message is TimeoutNow);
    }

    [Theory]
    [InlineData("sam", "is already the leader")]
    [InlineData("stranger", "is not a member")]
    public void A_target_that_cannot_lead_is_refused(string target, string why)
    {
        LeadsInHarmony(term: 5);

        Clem.Says(new TransferLeadership(Cluster, Group, 7, new ServerId(target)));

        Assert.Contains(why, Clem.Hears<LeadershipNotTransferred>().Facts, StringComparison.Ordinal);
    }

    [Fact]
    public void There_is_one_transfer_at_a_time()
    {
        LeadsInHarmony(term: 5);
        Clem.Says(new TransferLeadership(Cluster, Group, 7, Bea.Id));

        Cora.Says(new TransferLeadership(Cluster, Group, 8, Ann.Id));

        Assert.Contains("to bea is already in progress", Cora.Hears<LeadershipNotTransferred>().Facts, StringComparison.Ordinal);
    }

    [Fact]
    public void A_leader_that_has_just_been_elected_refuses_a_transfer()
    {
        Leads(term: 5);

        Clem.Says(new TransferLeadership(Cluster, Group, 7, Bea.Id));

        Assert.Contains("just been elected", Clem.Hears<LeadershipNotTransferred>().Facts, StringComparison.Ordinal);
    }

    [Fact]
    public void A_follower_names_the_leader()
    {
        FollowsAnn(term: 5);

        Clem.Says(new TransferLeadership(Cluster, Group, 7, null));

        var not = Clem.Hears<LeadershipNotTransferred>();
        Assert.Equal((7, "", Ann.Id), (not.Id, not.Facts, not.View.Leader));
    }

    [Fact]
    public void The_target_skips_the_pre_vote_and_marks_its_requests()
    {
        FollowsAnn(term: 5, log: [5]);

        Ann.TellsToCampaign(5);
        Disk.CatchesUp();

        Assert.Equal((ServerRole.Candidate, 6), Role());
        Assert.True(Bea.Hears<RequestVote>().IsTransfer);
    }

    [Fact]
    public void TimeoutNow_counts_only_from_the_current_leader()
    {
        FollowsAnn(term: 5, log: [5]);

        Ann.TellsToCampaign(4);
        Bea.TellsToCampaign(5);

        Assert.Equal((ServerRole.Follower, 5), Role());
    }

    [Fact]
    public void A_voter_with_a_live_leader_votes_for_the_target_of_a_transfer()
    {
        FollowsAnn(term: 5, log: [5]);

        Bea.AsksForVote(6, Id(1, 5));
        Bea.HearsNothing();
        Bea.AsksForVote(6, Id(1, 5), isTransfer: true);
        Disk.CatchesUp();

        Assert.True(Bea.Hears<VoteReply>().Granted);
    }

    [Fact]
    public void A_vote_lease_does_not_block_a_leadership_transfer()
    {
        Settings = Settings with { Reads = ReadMode.Lease };
        FollowsAnn(term: 5, log: [5]);

        Bea.AsksForVote(6, Id(1, 5), isTransfer: true);
        Disk.CatchesUp();

        Assert.True(Bea.Hears<VoteReply>().Granted);
    }

    [Fact]
    public void After_TimeoutNow_the_leader_no_longer_uses_its_lease()
    {
        Settings = Settings with { Reads = ReadMode.Lease };
        LeadsInHarmony(term: 5);
        Wait(50);
        AllGrantLeases();
        Cora.Reads(1);
        Machine.Hears<AnswerQueries>();   // The lease confirms the read without a round.

        Clem.Says(new TransferLeadership(Cluster, Group, 7, Bea.Id));
        Cora.Reads(2);

        Machine.HearsNothing();
        Assert.NotEmpty(Ann.HearsAll());   // Asked whether it still leads.
    }

    [Fact]
    public void An_up_to_date_server_with_a_higher_priority_becomes_the_leader()
    {
        Preferred = Bea.Id;
        LeadsInHarmony(term: 5);

        ForBeats(12, () => AllAccept(5, 1, applied: 1));

        Assert.Contains(Bea.HearsAll(), message => message is TimeoutNow);
        Assert.DoesNotContain(Ann.HearsAll(), message => message is TimeoutNow);
    }

    [Fact]
    public void A_stopping_leader_transfers_leadership_first()
    {
        LeadsInHarmony(term: 5);

        Clem.Says(PrepareToStop.Instance);
        Clem.HearsNothing();
        Assert.Contains(Ann.HearsAll(), message => message is TimeoutNow);
        Ann.AsksForVote(6, Id(1, 5), isTransfer: true);
        Clem.HearsNothing();   // The server has to tell its clients the new leader.

        Ann.Beats(6, Id(1, 5));
        Assert.Contains(Observer.HearsAll(), message => message is ViewChanged { View.Leader: { } leader } && leader == Ann.Id);
        Clem.Hears<ReadyToStop>();
    }

    [Fact]
    public void A_node_stops_even_if_its_transfer_fails()
    {
        LeadsInHarmony(term: 5);
        Clem.Says(PrepareToStop.Instance);

        ForBeats(6, () => Bea.Accepts(5, 1));

        Clem.Hears<ReadyToStop>();
    }

    [Fact]
    public void A_stopping_node_that_is_elected_again_stops_without_another_transfer()
    {
        LeadsInHarmony(term: 5);
        Clem.Says(PrepareToStop.Instance);
        Ann.AsksForVote(6, Id(1, 5), isTransfer: true);
        Disk.CatchesUp();
        Clem.HearsNothing();

        WaitUntil(ServerRole.PreCandidate);   // Ann has gone, too.
        Bea.PreVotes(7);
        Disk.CatchesUp();
        Bea.Votes(7);

        Assert.Equal((ServerRole.Leader, 7), Role());
        Clem.Hears<ReadyToStop>();
    }

    [Fact]
    public void A_leader_that_has_committed_nothing_yet_may_stop_at_once()
    {
        Leads(term: 5);

        Clem.Says(PrepareToStop.Instance);

        Clem.Hears<ReadyToStop>();
    }

    [Fact]
    public void A_follower_and_a_single_server_stop_at_once()
    {
        FollowsAnn(term: 5);

        Clem.Says(PrepareToStop.Instance);

        Clem.Hears<ReadyToStop>();
    }

    private void AllGrantLeases()
    {
        foreach (var peer in Peers)
            peer.Accepts(5, 1, round: (int)peer.Hears<AppendEntries>().Round.Value, lease: 250, applied: 1);
        ForgetAllThatWasSaid();
    }
}
