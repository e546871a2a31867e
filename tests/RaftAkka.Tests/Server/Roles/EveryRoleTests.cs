using Akka.Event;
using RaftAkka.Snapshots;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.Roles;

/// <summary>Behaviour that all roles share: the gate for terms, and messages for another role.</summary>
public sealed class EveryRoleTests : ServerStory
{
    [Theory, MemberData(nameof(Roles))]
    public void A_newer_term_makes_every_server_a_follower(ServerRole role)
    {
        Is(role);

        Bea.Accepts(term: 9, matched: 1);

        Assert.Equal((ServerRole.Follower, 9), Role());
        Assert.Equal(new HardState(new Term(9), null), Disk.Takes().HardState);
    }

    [Theory, MemberData(nameof(Roles))]
    public void The_term_of_a_pre_vote_request_does_not_change_the_own_term(ServerRole role)
    {
        var (_, term) = Is(role);

        Bea.AsksForPreVote(proposed: 10, last: Id(9, 8), term: 9);

        Assert.Equal(term, Role().Term);
        Disk.HearsNothing();
    }

    [Theory, MemberData(nameof(Roles))]
    public void Messages_of_another_cluster_or_group_and_of_unknown_servers_are_ignored(ServerRole role)
    {
        var before = Is(role);

        Bea.Says(Ballot(Cluster, Group, "zoe"));
        Bea.Says(Ballot(new ClusterId("other"), Group, "bea"));
        Bea.Says(Ballot(Cluster, new GroupName("other"), "bea"));

        Assert.All(Bea.HearsAll(), message => Assert.IsType<AskConfiguration>(message));   // Does anybody know Zoe?
        Disk.HearsNothing();
        Assert.Equal(before, Role());
    }

    [Theory, MemberData(nameof(Roles))]
    public void Messages_under_the_servers_own_name_are_ignored(ServerRole role)
    {
        var before = Is(role);

        Bea.Says(Ballot(Cluster, Group, Sam.Value));
        Bea.Says(new AppendEntries(
            new MessageHeader(Cluster, Group, Sam, new Term(5)), EntryId.Zero, LogSlice.Empty, LogIndex.Zero,
            ReadRound.None));

        Disk.HearsNothing();
        Assert.Equal(before, Role());
    }

    [Theory, MemberData(nameof(Roles))]
    public void Answers_of_an_older_term_are_ignored(ServerRole role)
    {
        var before = Is(role);

        Bea.PreVotes(proposed: 5, term: 4);
        Bea.Votes(term: 4);
        Bea.Accepts(term: 4, matched: 1);
        Bea.Rejects(term: 4, rejected: Id(1, 4), conflict: Id(1, 0));

        Assert.Equal(before, Role());
        Bea.HearsNothing();
        Disk.HearsNothing();
    }

    [Theory, MemberData(nameof(Roles))]
    public void The_leader_of_an_older_term_is_told_the_current_term(ServerRole role)
    {
        var (_, term) = Is(role);

        Bea.Beats(4, Id(1, 4));
        Assert.Equal(new Term(term), Bea.Hears<AppendRejected>().Header.Term);

        Bea.Sends(4, Snapshot(9, 4));
        Assert.Equal(new Term(term), Bea.Hears<SnapshotChunkStored>().Header.Term);
    }

    [Theory, MemberData(nameof(Roles))]
    public void Refusals_and_late_answers_do_not_change_the_role(ServerRole role)
    {
        var before = Is(role);

        Bea.PreVotes(proposed: 6, granted: false, term: 5);
        Bea.Votes(term: 5, granted: false);
        if (role != ServerRole.Leader)
        {
            Bea.Accepts(term: 5, matched: 1);
            Bea.Rejects(term: 5, rejected: Id(1, 4), conflict: Id(1, 0));
        }

        Assert.Equal(before, Role());
        Bea.HearsNothing();
        Disk.HearsNothing();
    }

    [Theory, MemberData(nameof(Roles))]
    public void A_server_reports_its_status(ServerRole role)
    {
        Is(role);

        var status = Status();

        Assert.Equal((Sam, role, new Term(5)), (status.Server, status.Role, status.View.Term));
        Assert.Equal(["ann", "bea", "sam"], status.View.Members.Select(member => member.Server.Value).Order());
    }

    [Theory, MemberData(nameof(Roles))]
    public void A_full_disk_does_not_change_the_role(ServerRole role)
    {
        var before = Is(role);

        Disk.Says(new RaftAkka.Log.LogOutOfSpace("0 bytes are left"));
        Disk.Says(new RaftAkka.Log.LogHasSpace());

        Assert.Equal(before, Role());
    }

    // Akka logs an unhandled message as a dead letter, which looks like a fault to an operator.
    [Theory, MemberData(nameof(Roles))]
    public void Only_unknown_messages_are_reported_as_unhandled(ServerRole role)
    {
        var (_, term) = Is(role);
        var unhandled = new Listener(CreateTestProbe(), () => Server);
        Sys.EventStream.Subscribe(unhandled.Ref, typeof(UnhandledMessage));

        Bea.AsksForPreVote(term + 1, Id(0, 0));
        Bea.AsksForVote(term, Id(0, 0));
        Bea.AsksForReadIndex(term, id: 300);
        Snapshots.Says(new SnapshotVerified(Snapshot(1, 1), Problem: null));
        Clem.Says(new TransferLeadership(Cluster, Group, 7, Target: null));
        Clem.Says(new AskMembers(Cluster, Group));
        Cora.Proposes(batch: 1);
        Cora.Reads(batch: 2);
        Cora.Says("gibberish");

        Assert.Equal("gibberish", unhandled.Hears<UnhandledMessage>().Message);
    }

    [Fact]
    public void A_message_that_no_leader_can_send_is_dropped()
    {
        FollowsAnn(term: 5, log: [5]);

        // There is no entry before the first.
        DropsWithOneWarning("no log of term 5 has an entry 0@3", () => Ann.Beats(term: 5, previous: Id(0, 3)));

        Ann.HearsNothing();
        Assert.Equal((ServerRole.Follower, 5), Role());
    }

    public static TheoryData<ServerRole> Roles() =>
        [ServerRole.Follower, ServerRole.PreCandidate, ServerRole.Candidate, ServerRole.Leader];

    /// <summary>Brings the server into a role, in term 5.</summary>
    private (ServerRole Role, int Term) Is(ServerRole role)
    {
        switch (role)
        {
            case ServerRole.Follower: Follows(term: 5); break;
            case ServerRole.PreCandidate: AsksForPreVotes(term: 5); break;
            case ServerRole.Candidate: Campaigns(term: 5); break;
            default: Leads(term: 5); break;
        }

        Assert.Equal((role, 5), Role());
        return Role();
    }

    private static RequestVote Ballot(ClusterId cluster, GroupName group, string sender) =>
        new(new MessageHeader(cluster, group, new ServerId(sender), new Term(9)), Id(9, 8));
}
