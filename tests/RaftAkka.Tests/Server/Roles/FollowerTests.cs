using Akka.Actor;
using RaftAkka.Peers;
using RaftAkka.Server.Messages;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.Roles;

public sealed class FollowerTests : ServerStory
{
    [Fact]
    public void After_the_election_timeout_without_a_leader_it_requests_pre_votes()
    {
        FollowsAnnWithTimeout(milliseconds: 300);

        Wait(299);
        Assert.Equal(ServerRole.Follower, Role().Role);

        Wait(1);
        Assert.Equal(ServerRole.PreCandidate, Role().Role);
        Ann.Hears<RequestPreVote>();
        Bea.Hears<RequestPreVote>();
    }

    [Fact]
    public void Every_message_of_the_leader_restarts_the_election_timer()
    {
        FollowsAnnWithTimeout(milliseconds: 300);

        Wait(200);
        Ann.Beats(term: 5, previous: Id(1, 5));
        Wait(200);
        Ann.Appends(term: 5, previous: Id(7, 5), LogSlice.Empty);   // One that does not fit, too.
        Wait(299);
        Assert.Equal(ServerRole.Follower, Role().Role);

        Wait(1);
        Assert.Equal(ServerRole.PreCandidate, Role().Role);
    }

    [Fact]
    public void A_message_of_an_older_leader_does_not_restart_the_election_timer()
    {
        FollowsAnnWithTimeout(milliseconds: 300);

        Wait(200);
        Bea.Beats(term: 4, previous: Id(1, 4));
        Wait(100);

        Assert.Equal(ServerRole.PreCandidate, Role().Role);
    }

    [Fact]
    public void After_a_stall_queued_messages_of_the_leader_count_before_the_timer()
    {
        FollowsAnn(term: 5, log: [5]);

        // The timer and then the heartbeat reach the mailbox before this process runs again.
        AllAtOnce(() =>
        {
            Wait(600);
            Ann.Beats(term: 5, previous: Id(1, 5));
        });

        StillFollowsUntilTheTimeout();
    }

    [Fact]
    public void A_broken_connection_to_the_leader_ends_the_election_timeout_at_once()
    {
        FollowsAnn(term: 5, log: [5]);

        Server.Tell(new PeerConnectionLost(Ann.Id));

        Assert.Equal((ServerRole.PreCandidate, 5), Role());
        Assert.Equal(new Term(6), Bea.Hears<RequestPreVote>().ProposedTerm);
    }

    [Fact]
    public void A_broken_connection_to_another_server_has_no_effect()
    {
        FollowsAnn(term: 5, log: [5]);

        Server.Tell(new PeerConnectionLost(Bea.Id));

        Assert.Equal(ServerRole.Follower, Role().Role);
        Bea.HearsNothing();
    }

    [Fact]
    public void A_broken_connection_has_no_effect_if_the_leader_still_sends()
    {
        FollowsAnn(term: 5, log: [5]);

        AllAtOnce(() =>
        {
            Server.Tell(new PeerConnectionLost(Ann.Id));
            Ann.Beats(term: 5, previous: Id(1, 5));
        });

        StillFollowsUntilTheTimeout();
    }

    [Fact]
    public void A_newer_leader_gets_no_acknowledgement_before_its_term_is_on_disk()
    {
        FollowsAnn(term: 5, log: [5]);

        Bea.Appends(term: 7, previous: Id(1, 5), Entries(2, 7));

        var term = Disk.Takes();
        Assert.Equal(new HardState(new Term(7), null), term.HardState);
        Disk.Finishes(term);
        Bea.HearsNothing();

        Disk.CatchesUp();
        Assert.Equal((At(2), new Term(7)), (Bea.Hears<AppendAccepted>() is var reply ? reply.Matched : default, reply.Header.Term));
        Assert.Equal(Bea.Id, Status().View.Leader);
    }

    [Fact]
    public void A_leader_of_an_older_term_learns_of_the_newer_one()
    {
        FollowsAnn(term: 5, log: [4]);

        Bea.Appends(term: 4, previous: Id(1, 4), Entries(2, 4));

        Assert.Equal(new Term(5), Bea.Hears<AppendRejected>().Header.Term);
        Assert.Equal(At(1), Status().LastIndex);
        Assert.Equal(Ann.Id, Status().View.Leader);
    }

    [Fact]
    public void A_second_leader_of_the_term_is_ignored()
    {
        FollowsAnn(term: 5, log: [5]);

        DropsWithOneWarning("only the leader of term 5 sends it, which is ann", () => Bea.Beats(term: 5, previous: Id(1, 5)));

        Bea.HearsNothing();
        Assert.Equal(Ann.Id, Status().View.Leader);
    }

    [Fact]
    public void Proposals_are_refused_with_the_leaders_name()
    {
        FollowsAnn(term: 5, log: [5]);

        Cora.Proposes(batch: 3);

        var refused = Cora.Hears<ProposalRefused>();
        Assert.Equal((3, RefusalReason.NotLeader), Refusal(refused));
        Assert.Equal((Ann.Id, new Term(5)), (refused.View.Leader!.Value, refused.View.Term));
        Disk.HearsNothing();
    }

    [Fact]
    public void The_observer_is_notified_of_a_leader_once()
    {
        Follows(term: 5, log: [5]);

        Ann.Beats(term: 5, previous: Id(1, 5));
        Ann.Beats(term: 5, previous: Id(1, 5));
        Assert.Equal(Ann.Id, Observer.Hears<ViewChanged>().View.Leader);
        Observer.HearsNothing();

        Bea.Beats(term: 6, previous: Id(1, 5));
        Assert.Equal((null, new Term(6)), (Observer.Hears<ViewChanged>().View is var view ? view.Leader : null, view.Term));
        Assert.Equal(Bea.Id, Observer.Hears<ViewChanged>().View.Leader);
    }

    private void FollowsAnnWithTimeout(int milliseconds)
    {
        Settings = Settings with { ElectionTimeoutMin = Milliseconds(milliseconds), ElectionTimeoutMax = Milliseconds(milliseconds) };
        FollowsAnn(term: 5, log: [5]);
    }

    private void StillFollowsUntilTheTimeout()
    {
        Assert.Equal(ServerRole.Follower, Role().Role);
        Bea.HearsNothing();

        Wait(500);
        Assert.Equal(ServerRole.PreCandidate, Role().Role);
    }
}
