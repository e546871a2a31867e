using Akka.Actor;
using RaftAkka.Log;
using RaftAkka.Peers;
using RaftAkka.Protocol.Rules;
using RaftAkka.Server.Messages;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.Roles;

public sealed class RecoveringTests : ServerStory
{
    [Fact]
    public void A_server_opens_its_own_log_first()
    {
        Starts();

        Assert.Equal(new LogIdentity(Cluster, Group, Sam), Disk.Hears<OpenLog>().Identity);
        Assert.Equal((ServerRole.Recovering, 0), Role());
    }

    [Fact]
    public void Requests_are_not_answered_before_the_log_is_read()
    {
        Starts();
        Disk.Hears<OpenLog>();

        Ann.AsksForPreVote(proposed: 9, last: Id(9, 8));
        Ann.AsksForVote(term: 9, last: Id(9, 8));
        Ann.Appends(term: 9, previous: EntryId.Zero, Entries(1, 9));
        Server.Tell(new PeerConnectionLost(Ann.Id));

        Ann.HearsNothing();
        Disk.HearsNothing();
        Assert.Equal((ServerRole.Recovering, 0), Role());
    }

    [Fact]
    public void Proposals_are_refused_while_the_log_is_read()
    {
        Starts();

        Cora.Proposes(batch: 1);

        Assert.Equal((1, RefusalReason.NotLeader), Refusal(Cora.Hears<ProposalRefused>()));
    }

    [Fact]
    public void A_membership_change_is_refused_at_once_while_the_log_is_read()
    {
        Starts();

        Cora.Says(new ChangeMembership(Cluster, Group, 7, [new MemberChange.Remove(Ann.Id)]));

        Assert.Equal(7, Cora.Hears<MembersNotChanged>().Id);
    }

    [Fact]
    public void A_vote_on_disk_is_not_given_again()
    {
        Follows(term: 5, log: [3], vote: Ann.Id);

        Bea.AsksForVote(term: 5, last: Id(9, 4));
        Assert.False(Bea.Hears<VoteReply>().Granted);

        // It is on disk already: the answer is repeated at once, and nothing is written.
        Ann.AsksForVote(term: 5, last: Id(1, 3));
        Assert.True(Ann.Hears<VoteReply>().Granted);
        Disk.HearsNothing();
    }

    [Fact]
    public void The_term_on_disk_is_restored()
    {
        Follows(term: 5, log: [3]);

        Ann.Appends(term: 4, previous: Id(1, 3), Entries(2, 4));

        Assert.Equal(new Term(5), Ann.Hears<AppendRejected>().Header.Term);
        Disk.HearsNothing();
    }

    [Fact]
    public void The_observer_gets_the_length_of_the_recovered_log()
    {
        Starts();
        Disk.Hears<OpenLog>();

        Disk.Says(Disk.Opened(term: 5, vote: null, Entries(1, 3, 3, 5), cached: 1));
        Observer.HearsNothing();
        OpensSnapshots(newest: null);

        Assert.Contains(new ServerReady(At(3)), Observer.HearsAll());
        Assert.Equal((At(3), At(0), At(0)), Indexes());
    }

    [Fact]
    public void A_log_with_entries_beyond_the_stored_term_stops_the_server()
    {
        Starts();

        Disk.Says(Disk.Opened(term: 2, vote: null, Entries(1, 3), cached: 1));
        OpensSnapshots(newest: null);

        StoppedOver("the term on disk is at least that of the last entry");
    }

    // An earlier release accepted this state from forged messages. The server's own next messages would be invalid.
    [Fact]
    public void A_server_with_the_highest_possible_term_does_not_campaign()
    {
        Starts();
        Disk.Hears<OpenLog>();
        Disk.Says(Disk.Opened(5, vote: null, Entries(1, 5), cached: 1) with
        {
            HardState = new HardState(new Term(Headroom.TermMax), Vote: null),
        });
        OpensSnapshots(newest: null);

        Wait(10_000);

        Assert.Equal(ServerRole.Follower, Status().Role);
        Ann.HearsNothing();
        Disk.HearsNothing();
    }

    [Fact]
    public void A_single_server_elects_itself_after_its_vote_is_on_disk()
    {
        Follows(term: 4, log: [3], servers: 1);

        Assert.Equal((ServerRole.Candidate, 5), Role());
        Assert.Equal(new HardState(new Term(5), Sam), Disk.Takes().HardState);
        Disk.CatchesUp();

        Assert.Equal((ServerRole.Leader, 5), Role());
        Disk.CatchesUp();
        Assert.Equal([Id(1, 3), Id(2, 5)], MachineApplies().Entries.Ids());
    }

    [Fact]
    public void A_restarted_server_reads_its_vote_before_it_votes_again()
    {
        // The node stops rather than restart its server. If it were restarted all the same, no vote would be lost.
        OnFailure = Directive.Restart;
        Follows(term: 4, log: [3]);
        Ann.AsksForVote(term: 5, last: Id(1, 3));
        Disk.CatchesUp();
        ForgetAllThatWasSaid();

        Server.Tell(Kill.Instance);
        Disk.Hears<OpenLog>();
        Bea.AsksForVote(term: 5, last: Id(9, 4));
        Bea.HearsNothing();

        Disk.Says(Disk.Opened(term: 5, vote: Ann.Id, Entries(1, 3), cached: 1));
        OpensSnapshots(newest: null);
        Bea.AsksForVote(term: 5, last: Id(9, 4));
        Assert.False(Bea.Hears<VoteReply>().Granted);
    }
}
