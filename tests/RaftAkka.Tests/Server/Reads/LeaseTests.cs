using RaftAkka.Machine;
using RaftAkka.Peers;
using RaftAkka.Server.Messages;
using RaftAkka.Settings;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.Reads;

/// <summary>
/// Leases (dissertation §6.4.1), with election timeouts from 250 ms and a drift of 50 ms: a follower's lease counts for 200
/// ms from the start of its round.
/// </summary>
public sealed class LeaseTests : ServerStory
{
    public LeaseTests() => Settings = Settings with { Reads = ReadMode.Lease };

    [Fact]
    public void With_a_lease_a_read_is_answered_without_a_round()
    {
        LeadsWithLease();

        Cora.Reads(batch: 7);
        Bea.AsksForReadIndex(term: 5, id: 300);

        Assert.Equal(7, Machine.Hears<AnswerQueries>().Reads[0].Batch);
        Assert.Equal(At(1), Bea.Hears<ReadIndexReply>().Index);
        Ann.HearsNothing();
    }

    [Fact]
    public void With_a_lease_a_follower_gets_the_read_index_without_a_round()
    {
        LeadsWithLease();
        Cora.Proposes(batch: 1);
        Disk.CatchesUp();
        Ann.Accepts(term: 5, matched: 2);
        ForgetAllThatWasSaid();

        Ann.AsksForReadIndex(term: 5, id: 300);

        // No round carries the commit index, and without it the follower could not answer before the next heartbeat.
        Assert.Equal(At(2), Ann.Hears<AppendEntries>().LeaderCommit);
        Assert.Equal(At(2), Ann.Hears<ReadIndexReply>().Index);
    }

    [Fact]
    public void The_lease_starts_with_its_round_and_ends_early_by_the_clock_drift()
    {
        LeadsWithLease();   // From the first heartbeat, 20 ms ago.
        Wait(179);
        ForgetAllThatWasSaid();
        Cora.Reads(batch: 1);
        Machine.Hears<AnswerQueries>();

        Wait(1);
        Cora.Reads(batch: 2);
        Machine.HearsNothing();   // It asks now.
        Assert.NotEmpty(Ann.HearsAll());
    }

    [Fact]
    public void Heartbeats_renew_the_lease()
    {
        LeadsWithLease();
        ForBeats(8, AnnGrantsLease);

        Cora.Reads(batch: 1);
        Machine.Hears<AnswerQueries>();
    }

    [Fact]
    public void A_late_answer_to_an_old_round_does_not_prolong_the_lease()
    {
        LeadsWithLease();
        Wait(150);

        Ann.Accepts(term: 5, matched: 1, round: 1, lease: 250);
        Bea.Accepts(term: 5, matched: 1, round: 1, lease: 250);
        Wait(30);

        Cora.Reads(batch: 1);
        Machine.HearsNothing();
    }

    [Fact]
    public void A_late_answer_to_an_old_round_does_not_shorten_the_lease_either()
    {
        LeadsWithLease();
        Wait(50);
        Ann.Accepts(term: 5, matched: 1, (int)Ann.HearsAll().OfType<AppendEntries>().Last().Round.Value, lease: 250);

        Ann.Accepts(term: 5, matched: 1, round: 1, lease: 250);
        Wait(140);   // 210 ms after round 1 began.

        Cora.Reads(batch: 1);
        Machine.Hears<AnswerQueries>();
    }

    [Fact]
    public void Followers_with_a_shorter_or_no_vote_lease_do_not_count()
    {
        LeadsInHarmony(term: 5);
        Wait(50);
        var round = (int)Ann.HearsAll().OfType<AppendEntries>().Last().Round.Value;

        Ann.Accepts(term: 5, matched: 1, round, lease: 0);   // Its reads = read-index.
        Cora.Reads(batch: 1);
        Machine.HearsNothing();

        Bea.Accepts(term: 5, matched: 1, round, lease: 60);   // It has shorter timeouts: 10 ms are left.
        Wait(9);
        Cora.Reads(batch: 2);
        Assert.Equal(2, Machine.Hears<AnswerQueries>().Reads[0].Batch);
        Wait(1);
        Cora.Reads(batch: 3);
        Machine.HearsNothing();
    }

    [Fact]
    public void A_longer_vote_lease_counts_only_for_the_leaders_election_timeout()
    {
        LeadsInHarmony(term: 5);
        Wait(50);
        Ann.Accepts(term: 5, matched: 1, (int)Ann.HearsAll().OfType<AppendEntries>().Last().Round.Value, lease: int.MaxValue);

        Wait(200);
        Cora.Reads(batch: 1);

        Machine.HearsNothing();
    }

    [Fact]
    public void Without_a_committed_entry_of_its_term_a_leader_does_not_use_its_lease()
    {
        Leads(term: 5, log: [4]);
        Wait(50);
        Ann.Accepts(term: 5, matched: 1, (int)Ann.HearsAll().OfType<AppendEntries>().Last().Round.Value, lease: 250);

        Cora.Reads(batch: 1);

        Machine.HearsNothing();
    }

    [Fact]
    public void A_follower_reports_the_duration_of_its_vote_lease()
    {
        FollowsAnn(term: 5, log: [5]);

        Ann.Beats(term: 5, previous: Id(1, 5));
        Assert.Equal(250, Ann.Hears<AppendAccepted>().LeaseMilliseconds);
        Ann.Beats(term: 5, previous: Id(3, 5));
        Assert.Equal(250, Ann.Hears<AppendRejected>().LeaseMilliseconds);
    }

    // A server that believes it is alone would not keep the promise.
    [Fact]
    public void A_joining_server_grants_no_vote_lease()
    {
        Settings = Settings with { Joins = true };
        Follows(term: 0);

        Ann.Beats(term: 5, previous: EntryId.Zero);
        Disk.CatchesUp();

        Assert.Equal(0, Ann.Hears<AppendAccepted>().LeaseMilliseconds);
    }

    [Fact]
    public void A_broken_connection_does_not_end_a_vote_lease()
    {
        FollowsAnn(term: 5, log: [5]);
        Wait(100);

        Ann.Says(new PeerConnectionLost(Ann.Id));
        Bea.AsksForPreVote(proposed: 6, last: Id(1, 5));
        Assert.False(Bea.Hears<PreVoteReply>().Granted);
        Bea.AsksForVote(term: 6, last: Id(1, 5));
        Disk.HearsNothing();

        Wait(149);
        Assert.Equal((ServerRole.Follower, 5), Role());
        Wait(1);
        Assert.Equal(ServerRole.PreCandidate, Role().Role);   // The server does not wait for a whole timeout.
        Bea.AsksForVote(term: 6, last: Id(1, 5));
        Disk.CatchesUp();
        Assert.Contains(Bea.HearsAll(), message => message is VoteReply { Granted: true });
    }

    [Fact]
    public void A_heartbeat_after_a_broken_connection_restarts_the_full_timeout()
    {
        FollowsAnn(term: 5, log: [5]);
        Ann.Says(new PeerConnectionLost(Ann.Id));

        Wait(200);
        Ann.Beats(term: 5, previous: Id(1, 5));
        Wait(240);

        Assert.Equal((ServerRole.Follower, 5), Role());
    }

    [Fact]
    public void A_newer_term_does_not_end_a_vote_lease()
    {
        FollowsAnn(term: 5, log: [5]);
        Bea.PreVotes(7, granted: false);
        Assert.Equal((ServerRole.Follower, 6), Role());   // Without a leader; and Ann may not know it.
        Disk.CatchesUp();

        Bea.AsksForVote(term: 6, last: Id(1, 5));
        Bea.AsksForVote(term: 7, last: Id(1, 5));
        Bea.AsksForPreVote(proposed: 8, last: Id(1, 5));
        Assert.False(Bea.Hears<PreVoteReply>().Granted);
        Bea.HearsNothing();
        Disk.HearsNothing();

        Wait(250);
        Bea.AsksForVote(term: 7, last: Id(1, 5));
        Disk.CatchesUp();
        Assert.Contains(Bea.HearsAll(), message => message is VoteReply { Granted: true });
    }

    [Fact]
    public void A_restarted_server_votes_after_its_possible_vote_lease_has_expired()
    {
        Follows(term: 5, log: [5]);

        Bea.AsksForPreVote(proposed: 6, last: Id(1, 5));
        Assert.False(Bea.Hears<PreVoteReply>().Granted);
        Bea.AsksForVote(term: 6, last: Id(1, 5));
        Bea.HearsNothing();

        Wait(250);
        Bea.AsksForVote(term: 6, last: Id(1, 5));
        Disk.CatchesUp();
        Assert.Contains(Bea.HearsAll(), message => message is VoteReply { Granted: true });
    }

    [Fact]
    public void With_a_lease_leadership_is_confirmed_without_a_round()
    {
        LeadsWithLease();

        Cora.Says(ConfirmLeadership.Instance);

        Cora.Hears<LeadershipConfirmed>();
        Ann.HearsNothing();
    }

    [Fact]
    public void Without_leases_a_restarted_server_votes_at_once()
    {
        Settings = Settings with { Reads = ReadMode.ReadIndex };
        Follows(term: 5, log: [5]);

        Bea.AsksForVote(term: 6, last: Id(1, 5));

        Disk.CatchesUp();
        Assert.True(Bea.Hears<VoteReply>().Granted);
    }

    [Fact]
    public void A_heartbeat_confirms_no_read_before_the_leader_knows_what_is_committed()
    {
        Leads(term: 5, log: [4]);
        Cora.Reads(batch: 7);
        Wait(70);

        AnnGrantsLease();

        Machine.HearsNothing();
    }

    [Fact]
    public void One_promise_gives_no_lease_among_five_servers()
    {
        LeadsInHarmony(term: 5, servers: 5);
        Wait(70);
        AnnGrantsLease();

        Cora.Reads(batch: 7);

        Machine.HearsNothing();
    }

    [Fact]
    public void Each_heartbeat_renews_the_promise_which_then_outlasts_the_term()
    {
        FollowsAnn(term: 5, log: [5]);
        ForBeats(10, () => Ann.Beats(term: 5, Id(1, 5)));
        Bea.Votes(term: 6, granted: false);
        Assert.Equal(6, Role().Term);

        Bea.AsksForVote(term: 6, last: Id(1, 5));
        Disk.CatchesUp();

        Bea.HearsNothing();
    }

    private void LeadsWithLease()
    {
        LeadsInHarmony(term: 5);
        Wait(50);
        Wait(20);
        AnnGrantsLease();
        ForgetAllThatWasSaid();
    }

    /// <summary>Ann answers the last round, and promises no vote for 250 ms.</summary>
    private void AnnGrantsLease() =>
        Ann.Accepts(term: 5, matched: 1, (int)Ann.HearsAll().OfType<AppendEntries>().Last().Round.Value, lease: 250);
}
