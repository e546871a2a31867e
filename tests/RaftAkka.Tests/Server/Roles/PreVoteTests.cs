using Akka.Actor;
using RaftAkka.Peers;
using RaftAkka.Server.Messages;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.Roles;

public sealed class PreVoteTests : ServerStory
{
    [Fact]
    public void After_the_election_timeout_a_server_requests_pre_votes_without_a_new_term()
    {
        FollowsAnn(term: 5, log: [4, 5]);
        WaitUntil(ServerRole.PreCandidate);

        var request = Bea.Hears<RequestPreVote>();
        Assert.Equal(
            (new Term(6), Id(2, 5), new Term(5)), (request.ProposedTerm, request.LastLog, request.Header.Term));
        Assert.Equal(request, Ann.Hears<RequestPreVote>());
        Assert.Equal((ServerRole.PreCandidate, 5), Role());
        Assert.Null(Status().View.Leader);
        Disk.HearsNothing();
    }

    [Fact]
    public void With_a_majority_it_becomes_a_candidate()
    {
        AsksForPreVotes(term: 5, servers: 5);

        Ann.PreVotes(proposed: 6);
        Assert.Equal((ServerRole.PreCandidate, 5), Role());

        Bea.PreVotes(proposed: 6);
        Assert.Equal((ServerRole.Candidate, 6), Role());
    }

    [Fact]
    public void An_answer_counts_once_per_server()
    {
        AsksForPreVotes(term: 5, servers: 5);

        Ann.PreVotes(proposed: 6);
        Ann.PreVotes(proposed: 6);

        Assert.Equal(ServerRole.PreCandidate, Role().Role);
    }

    [Fact]
    public void A_refusal_does_not_count()
    {
        AsksForPreVotes(term: 5);

        Ann.PreVotes(proposed: 6, granted: false);
        Bea.PreVotes(proposed: 6, granted: false);

        Assert.Equal((ServerRole.PreCandidate, 5), Role());
    }

    [Fact]
    public void An_answer_for_another_term_does_not_count()
    {
        AsksForPreVotes(term: 5);

        Ann.PreVotes(proposed: 5);

        Assert.Equal((ServerRole.PreCandidate, 5), Role());
    }

    [Fact]
    public void A_refusal_with_a_newer_term_ends_the_pre_vote()
    {
        AsksForPreVotes(term: 5);

        Ann.PreVotes(proposed: 6, granted: false, term: 8);

        Assert.Equal((ServerRole.Follower, 8), Role());
        Assert.Equal(new HardState(new Term(8), null), Disk.Takes().HardState);
    }

    [Fact]
    public void Without_answers_it_asks_again_for_the_same_term()
    {
        AsksForPreVotes(term: 5);

        Wait(500);

        Assert.Equal(new Term(6), Ann.Hears<RequestPreVote>().ProposedTerm);
        Assert.Equal((ServerRole.PreCandidate, 5), Role());
    }

    [Fact]
    public void A_new_round_does_not_count_earlier_answers()
    {
        AsksForPreVotes(term: 5, servers: 5);
        Ann.PreVotes(proposed: 6);
        Wait(500);

        Bea.PreVotes(proposed: 6);

        Assert.Equal(ServerRole.PreCandidate, Role().Role);   // Ann may hear a leader again by now.
    }

    [Fact]
    public void Of_two_pre_candidates_with_equal_logs_the_later_name_withdraws()
    {
        AsksForPreVotes(term: 5, log: [5]);

        Ann.AsksForPreVote(proposed: 6, last: Id(1, 5));
        Assert.True(Ann.Hears<PreVoteReply>().Granted);
        Bea.PreVotes(proposed: 6);

        Assert.Equal((ServerRole.Follower, 5), Role());
    }

    [Fact]
    public void Of_two_pre_candidates_with_equal_logs_the_earlier_name_continues()
    {
        AsksForPreVotes(term: 5, log: [5], servers: 5);

        Tim.AsksForPreVote(proposed: 6, last: Id(1, 5));
        Assert.True(Tim.Hears<PreVoteReply>().Granted);

        Assert.Equal((ServerRole.PreCandidate, 5), Role());
    }

    [Fact]
    public void Of_two_pre_candidates_the_one_with_the_shorter_log_withdraws()
    {
        AsksForPreVotes(term: 5, log: [5], servers: 5);

        Tim.AsksForPreVote(proposed: 6, last: Id(2, 5));

        Assert.Equal((ServerRole.Follower, 5), Role());
    }

    [Fact]
    public void A_pre_candidate_does_not_withdraw_for_a_shorter_log()
    {
        AsksForPreVotes(term: 5, log: [5, 5]);

        Ann.AsksForPreVote(proposed: 6, last: Id(1, 5));

        Assert.False(Ann.Hears<PreVoteReply>().Granted);
        Assert.Equal((ServerRole.PreCandidate, 5), Role());
    }

    [Fact]
    public void A_pre_candidate_that_withdrew_asks_again_after_the_timeout()
    {
        AsksForPreVotes(term: 5, log: [5]);
        Ann.AsksForPreVote(proposed: 6, last: Id(1, 5));

        Wait(500);

        Assert.Equal((ServerRole.PreCandidate, 5), Role());
    }

    [Fact]
    public void After_a_broken_connection_the_next_round_starts_soon()
    {
        FollowsAnn(term: 5, log: [5]);
        Server.Tell(new PeerConnectionLost(Ann.Id));
        Bea.Hears<RequestPreVote>();
        Bea.PreVotes(proposed: 6, granted: false);   // Bea does not know yet.

        Wait(75);
        Bea.Hears<RequestPreVote>();
        Bea.PreVotes(proposed: 6);
        Assert.Equal((ServerRole.Candidate, 6), Role());
    }

    [Fact]
    public void It_follows_the_leader_of_its_term_again()
    {
        AsksForPreVotes(term: 5, log: [5]);

        Ann.Appends(term: 5, previous: Id(1, 5), Entries(2, 5));

        Assert.Equal((ServerRole.Follower, 5), Role());
        Assert.Equal([Id(2, 5)], Disk.Takes().Entries.Ids());
        Assert.Equal(Ann.Id, Status().View.Leader);
    }

    [Fact]
    public void It_does_not_follow_a_leader_of_an_older_term()
    {
        AsksForPreVotes(term: 5, log: [5]);

        Ann.Appends(term: 4, previous: EntryId.Zero, Entries(1, 4));

        Assert.Equal(new Term(5), Ann.Hears<AppendRejected>().Header.Term);
        Assert.Equal((ServerRole.PreCandidate, 5), Role());
    }

    [Fact]
    public void It_votes_for_a_candidate_of_its_term_and_becomes_a_follower()
    {
        AsksForPreVotes(term: 5, log: [4]);

        Ann.AsksForVote(term: 5, last: Id(1, 4));
        Disk.CatchesUp();

        Assert.True(Ann.Hears<VoteReply>().Granted);
        Assert.Equal((ServerRole.Follower, 5), Role());
    }

    [Fact]
    public void It_continues_if_it_refuses_its_vote()
    {
        AsksForPreVotes(term: 5, log: [5]);

        Ann.AsksForVote(term: 5, last: Id(0, 0));

        Assert.False(Ann.Hears<VoteReply>().Granted);
        Assert.Equal((ServerRole.PreCandidate, 5), Role());
    }

    [Fact]
    public void It_votes_for_a_candidate_of_a_newer_term()
    {
        AsksForPreVotes(term: 5, log: [5]);

        Ann.AsksForVote(term: 6, last: Id(1, 5));
        Disk.CatchesUp();

        Assert.True(Ann.Hears<VoteReply>().Granted);
        Assert.Equal((ServerRole.Follower, 6), Role());
    }

    [Fact]
    public void It_still_sends_the_acknowledgements_that_it_owes_as_a_follower()
    {
        FollowsAnn(term: 5, log: [5]);
        Ann.Appends(term: 5, previous: Id(1, 5), Entries(2, 5));
        WaitUntil(ServerRole.PreCandidate);
        Ann.Hears<RequestPreVote>();

        Disk.CatchesUp();

        Assert.Equal(At(2), Ann.Hears<AppendAccepted>().Matched);
    }

    [Fact]
    public void Proposals_are_refused_without_a_leaders_name()
    {
        AsksForPreVotes(term: 5);

        Cora.Proposes(batch: 1);

        var refused = Cora.Hears<ProposalRefused>();
        Assert.Equal((1, RefusalReason.NotLeader), Refusal(refused));
        Assert.Null(refused.View.Leader);
    }

    [Fact]
    public void In_a_cluster_of_two_both_pre_votes_are_needed()
    {
        AsksForPreVotes(term: 5, servers: 2);
        Assert.Equal(ServerRole.PreCandidate, Role().Role);

        Ann.PreVotes(proposed: 6);
        Assert.Equal(ServerRole.Candidate, Role().Role);
    }
}
