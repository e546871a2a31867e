using RaftAkka.Server.Messages;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.Roles;

public sealed class CandidateTests : ServerStory
{
    [Fact]
    public void A_candidate_enters_a_new_term_and_votes_for_itself_in_one_write()
    {
        AsksForPreVotes(term: 4, log: [4]);

        Ann.PreVotes(proposed: 5);

        Assert.Equal((ServerRole.Candidate, 5), Role());
        Assert.Equal(new HardState(new Term(5), Sam), Disk.Takes().HardState);
        Disk.HearsNothing();
    }

    [Fact]
    public void It_requests_votes_after_its_own_vote_is_on_disk()
    {
        AsksForPreVotes(term: 4, log: [3, 4]);
        Ann.PreVotes(proposed: 5);
        Ann.HearsNothing();
        Bea.HearsNothing();

        Disk.CatchesUp();

        var request = Ann.Hears<RequestVote>();
        Assert.Equal((new Term(5), Id(2, 4)), (request.Header.Term, request.LastLog));
        Assert.Equal(request, Bea.Hears<RequestVote>());
    }

    [Fact]
    public void With_a_majority_it_becomes_the_leader()
    {
        Campaigns(term: 5, servers: 5);

        Ann.Votes(term: 5);
        Assert.Equal((ServerRole.Candidate, 5), Role());

        Bea.Votes(term: 5);
        Assert.Equal((ServerRole.Leader, 5), Role());
        Assert.Equal(Sam, Status().View.Leader);
    }

    [Fact]
    public void Only_the_pre_votes_and_votes_for_its_own_generation_count()
    {
        var other = new ServerId($"{Sam.Value}.gen2");
        AsksForPreVotes(term: 4, log: [4]);

        Ann.Says(new PreVoteReply(Ann.Header(4), new Term(5), Granted: true) { Candidate = other });
        Assert.Equal((ServerRole.PreCandidate, 4), Role());
        Ann.Says(new PreVoteReply(Ann.Header(4), new Term(5), Granted: true) { Candidate = Sam });
        Disk.CatchesUp();

        Ann.Says(new VoteReply(Ann.Header(5), Granted: true) { Candidate = other });
        Assert.Equal((ServerRole.Candidate, 5), Role());
        Ann.Says(new VoteReply(Ann.Header(5), Granted: true) { Candidate = Sam });
        Assert.Equal((ServerRole.Leader, 5), Role());
    }

    [Fact]
    public void A_vote_counts_once_per_server()
    {
        Campaigns(term: 5, servers: 5);

        Ann.Votes(term: 5);
        Ann.Votes(term: 5);

        Assert.Equal(ServerRole.Candidate, Role().Role);
    }

    [Fact]
    public void A_refusal_does_not_count()
    {
        Campaigns(term: 5);

        Ann.Votes(term: 5, granted: false);
        Bea.Votes(term: 5, granted: false);

        Assert.Equal((ServerRole.Candidate, 5), Role());
    }

    [Fact]
    public void A_vote_of_an_older_term_does_not_count()
    {
        Campaigns(term: 5);

        Ann.Votes(term: 4);

        Assert.Equal((ServerRole.Candidate, 5), Role());
    }

    [Fact]
    public void Votes_of_an_earlier_candidacy_do_not_count_for_a_later_one()
    {
        Campaigns(term: 5, servers: 5);
        Ann.Votes(term: 5);
        WaitUntil(ServerRole.PreCandidate);
        Cid.PreVotes(proposed: 6);
        Tim.PreVotes(proposed: 6);
        Disk.CatchesUp();

        Ann.Votes(term: 5);   // Late.
        Bea.Votes(term: 6);
        Assert.Equal((ServerRole.Candidate, 6), Role());

        Cid.Votes(term: 6);
        Assert.Equal((ServerRole.Leader, 6), Role());
    }

    [Fact]
    public void A_candidate_does_not_win_before_its_own_vote_is_on_disk()
    {
        AsksForPreVotes(term: 4);
        Ann.PreVotes(proposed: 5);

        Ann.Votes(term: 5);
        Assert.Equal((ServerRole.Candidate, 5), Role());

        Disk.CatchesUp();
        Assert.Equal((ServerRole.Leader, 5), Role());
    }

    [Fact]
    public void The_end_of_an_older_write_does_not_count_as_the_own_vote()
    {
        FollowsAnn(term: 4, log: [4]);
        Ann.Appends(term: 4, previous: Id(1, 4), Entries(2, 4));
        var older = Disk.Takes();
        WaitUntil(ServerRole.PreCandidate);
        Bea.PreVotes(proposed: 5);

        Disk.Finishes(older);
        Bea.Votes(term: 5);
        Assert.Equal((ServerRole.Candidate, 5), Role());

        Disk.CatchesUp();
        Assert.Equal((ServerRole.Leader, 5), Role());
    }

    [Fact]
    public void An_own_vote_that_becomes_durable_after_the_candidacy_has_no_effect()
    {
        AsksForPreVotes(term: 4);
        Ann.PreVotes(proposed: 5);
        Ann.Votes(term: 5);
        Wait(7500);

        Disk.CatchesUp();
        Ann.Votes(term: 5);
        Bea.Votes(term: 5);

        Assert.Equal((ServerRole.Follower, 5), Role());
    }

    [Fact]
    public void A_refusal_with_a_newer_term_ends_the_candidacy()
    {
        Campaigns(term: 5);

        Ann.Votes(term: 7, granted: false);

        Assert.Equal((ServerRole.Follower, 7), Role());
        Assert.Equal(new HardState(new Term(7), null), Disk.Takes().HardState);
    }

    [Fact]
    public void It_follows_the_winner_of_its_term_and_appends_its_entries()
    {
        Campaigns(term: 5, log: [4]);

        Ann.Appends(term: 5, previous: Id(1, 4), Entries(2, 5));
        Disk.CatchesUp();

        Assert.Equal((ServerRole.Follower, 5), Role());
        Assert.Equal(At(2), Ann.Hears<AppendAccepted>().Matched);
        Assert.Equal(Ann.Id, Status().View.Leader);
    }

    [Fact]
    public void It_does_not_follow_a_leader_of_an_older_term()
    {
        Campaigns(term: 5, log: [4]);

        Ann.Appends(term: 4, previous: Id(1, 4), Entries(2, 4));

        Assert.Equal(new Term(5), Ann.Hears<AppendRejected>().Header.Term);
        Assert.Equal((ServerRole.Candidate, 5), Role());
    }

    [Fact]
    public void It_refuses_its_vote_to_other_candidates_of_its_term()
    {
        Campaigns(term: 5, log: [4]);

        Ann.AsksForVote(term: 5, last: Id(9, 4));

        Assert.False(Ann.Hears<VoteReply>().Granted);
        Disk.HearsNothing();
    }

    [Fact]
    public void A_candidate_of_a_newer_term_gets_its_vote()
    {
        Campaigns(term: 5, log: [4]);

        Ann.AsksForVote(term: 6, last: Id(9, 4));
        Disk.CatchesUp();

        Assert.True(Ann.Hears<VoteReply>().Granted);
        Assert.Equal((ServerRole.Follower, 6), Role());
    }

    [Fact]
    public void It_requests_no_votes_after_a_newer_term_has_begun()
    {
        AsksForPreVotes(term: 4);
        Ann.PreVotes(proposed: 5);
        Bea.Beats(term: 6, previous: EntryId.Zero);
        Bea.HearsAll();

        Disk.CatchesUp();

        Ann.HearsNothing();
        Assert.Equal((ServerRole.Follower, 6), Role());
    }

    [Fact]
    public void It_grants_a_pre_vote_only_for_a_later_term()
    {
        Campaigns(term: 5);

        Ann.AsksForPreVote(proposed: 5, last: Id(9, 4));
        Assert.False(Ann.Hears<PreVoteReply>().Granted);

        Ann.AsksForPreVote(proposed: 6, last: Id(9, 4));
        Assert.True(Ann.Hears<PreVoteReply>().Granted);
    }

    [Fact]
    public void After_an_undecided_election_it_starts_with_a_pre_vote_again()
    {
        Campaigns(term: 5);

        Wait(500);

        Assert.Equal((ServerRole.PreCandidate, 5), Role());
        Assert.Equal(new Term(6), Ann.Hears<RequestPreVote>().ProposedTerm);
    }

    [Fact]
    public void A_late_election_timer_does_not_end_the_leadership()
    {
        Campaigns(term: 5);

        AllAtOnce(() =>
        {
            Ann.Votes(term: 5);
            Wait(500);
        });

        Assert.Equal((ServerRole.Leader, 5), Role());
    }

    [Fact]
    public void Proposals_are_refused()
    {
        Campaigns(term: 5);

        Cora.Proposes(batch: 1);

        Assert.Equal((1, RefusalReason.NotLeader), Refusal(Cora.Hears<ProposalRefused>()));
    }
}
