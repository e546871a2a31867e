using RaftAkka.Log;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.Roles;

/// <summary>Elections with servers that have cut bytes off their logs.</summary>
public sealed class LogDoubtTests : ServerStory
{
    private static readonly Term Four = new(4);

    [Fact]
    public void A_doubtful_vote_names_the_doubt_and_is_not_granted()
    {
        FollowsInDoubt();

        var preVote = PreVoteFor(Ann, proposed: 5, last: Id(9, 4));
        var vote = VoteFor(Ann, term: 5, last: Id(9, 4));

        Assert.Equal((false, Four), (preVote.Granted, preVote.Doubt));
        Assert.Equal((false, Four), (vote.Granted, vote.Doubt));
        Assert.False(VoteFor(Bea, term: 5, last: Id(9, 4)).Supports);   // The vote is spent all the same.
    }

    [Fact]
    public void An_entry_of_a_later_term_covers_the_doubt()
    {
        FollowsInDoubt();

        Assert.True(VoteFor(Ann, term: 6, last: Id(2, 5)).Granted);
    }

    [Fact]
    public void A_candidate_waits_for_all_voters_if_one_is_doubtful()
    {
        Campaigns(term: 5, log: [4]);

        Ann.Says(new VoteReply(Ann.Header(5), Granted: true) { Doubt = Four });
        Assert.Equal(ServerRole.Candidate, Role().Role);

        Bea.Says(new VoteReply(Bea.Header(5), Granted: false) { Doubt = Four });
        Assert.Equal(ServerRole.Leader, Role().Role);
    }

    [Fact]
    public void A_doubtful_server_needs_all_votes_and_its_victory_ends_the_doubt()
    {
        FollowsInDoubt();
        WaitUntil(ServerRole.PreCandidate);
        Ann.PreVotes(proposed: 5);
        Assert.Equal(ServerRole.PreCandidate, Role().Role);
        Bea.PreVotes(proposed: 5);
        Disk.CatchesUp();
        Ann.Votes(term: 5);
        Assert.Equal(ServerRole.Candidate, Role().Role);

        Bea.Votes(term: 5);

        Disk.Hears<EndDoubt>();
        Assert.Empty(Status().Problems);
    }

    [Fact]
    public void A_leader_that_has_stepped_down_covers_a_doubt_about_its_own_term()
    {
        Leads(term: 4);
        ForBeats(100, () => Ann.Says(new PreVoteReply(Ann.Header(4), new Term(5), false) { Doubt = Four }));

        Assert.Equal(5, Role().Term);
    }

    [Fact]
    public void The_status_names_the_voter_for_which_an_election_waits_until_there_is_a_leader()
    {
        AsksForPreVotes(term: 4, log: [4]);

        ForBeats(60, () => Ann.Says(new PreVoteReply(Ann.Header(4), new Term(5), false) { Doubt = Four }));

        var problem = Assert.Single(Status().Problems);
        Assert.StartsWith("The election waits for the votes of bea, ", problem, StringComparison.Ordinal);
        Assert.Contains("doubtful logs of ann ", problem, StringComparison.Ordinal);
        Assert.Contains("run 'raftakka recover --end-doubt --data DIR'", problem, StringComparison.Ordinal);

        Bea.Beats(term: 5, previous: Id(1, 4));
        Assert.Empty(Status().Problems);
    }

    [Fact]
    public void The_status_offers_no_way_out_while_a_running_voter_refuses()
    {
        AsksForPreVotes(term: 4, log: [4]);

        ForBeats(60, () =>
        {
            Ann.Says(new PreVoteReply(Ann.Header(4), new Term(5), false) { Doubt = Four });
            Bea.PreVotes(proposed: 5, granted: false);
        });

        Assert.Empty(Status().Problems);
    }

    [Theory]
    [InlineData(1, 3)]
    [InlineData(3, 0)]   // An earlier release.
    public void The_doubt_ends_when_the_log_reaches_the_end_that_the_leader_names_after_the_start(
        int committed, int last)
    {
        FollowsInDoubt();
        Ann.Beats(term: 4, previous: Id(1, 4), commit: 1);
        var id = Ann.HearsAll().OfType<AskReadIndex>().Single().Id;

        // Both may be late messages to the process that has crashed.
        Ann.AnswersReadIndex(term: 4, new ReadId(7), index: 1);
        Ann.Beats(term: 4, previous: Id(1, 4), commit: 1);
        Ann.Says(new ReadIndexReply(Ann.Header(4), id, At(committed)) { LastIndex = At(last) });
        Ann.Appends(term: 4, previous: Id(1, 4), Entries(2, [4]), commit: 1);
        Assert.StartsWith("Its log is doubtful", Assert.Single(Status().Problems), StringComparison.Ordinal);

        Ann.Appends(term: 4, previous: Id(2, 4), Entries(3, [4]), commit: 1);
        Assert.IsType<EndDoubt>(Disk.HearsAll().Last(message => message is WriteLog or EndDoubt));
        Assert.Empty(Status().Problems);
    }

    [Fact]
    public void A_leader_names_the_end_of_its_log_with_a_read_index()
    {
        LeadsInHarmony(term: 4);
        Cora.Proposes(1, "put");

        Ann.AsksForReadIndex(term: 4, id: 9);
        Bea.Accepts(term: 4, matched: 1, round: 1);

        var reply = Ann.HearsAll().OfType<ReadIndexReply>().Single();
        Assert.Equal((At(1), At(2)), (reply.Index, reply.LastIndex));
    }

    [Fact]
    public void A_new_leader_ends_the_doubt_only_with_an_entry_of_its_own()
    {
        FollowsInDoubt();

        Ann.Beats(term: 5, previous: Id(1, 4), commit: 1);
        Assert.NotEmpty(Status().Problems);

        Ann.Appends(term: 5, previous: Id(1, 4), Entries(2, [4, 5]), commit: 1);
        Assert.Empty(Status().Problems);
    }

    [Fact]
    public void The_leader_is_asked_for_its_last_entry_once_in_an_election_timeout_until_it_answers()
    {
        FollowsInDoubt();
        ForBeats(6, () => Ann.Beats(term: 4, previous: Id(1, 4)));
        var asks = Ann.HearsAll().OfType<AskReadIndex>().ToList();
        Assert.Equal(2, asks.Count);

        Ann.AnswersReadIndex(term: 4, asks[0].Id, index: 3);
        ForBeats(6, () => Ann.Beats(term: 4, previous: Id(1, 4)));

        Assert.Empty(Ann.HearsAll().OfType<AskReadIndex>());
    }

    private void FollowsInDoubt()
    {
        Starts();
        Disk.Hears<OpenLog>();
        Disk.Says(Disk.Opened(term: 4, vote: null, Entries(1, 4), cached: 1) with { Doubt = Four });
        OpensSnapshots(newest: null);
    }

    private VoteReply VoteFor(Peer candidate, int term, EntryId last)
    {
        candidate.AsksForVote(term, last);
        Disk.CatchesUp();
        return candidate.Hears<VoteReply>();
    }

    private static PreVoteReply PreVoteFor(Peer candidate, int proposed, EntryId last)
    {
        candidate.AsksForPreVote(proposed, last);
        return candidate.Hears<PreVoteReply>();
    }
}
