using RaftAkka.Log;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.Membership;

/// <summary>New members and removed members.</summary>
public sealed class RemovedMembersTests : ServerStory
{
    [Fact]
    public void A_removed_server_gets_a_notice_and_its_messages_are_ignored()
    {
        FollowsAnnWithout(Bea.Id);

        Bea.AsksForVote(9, Id(99, 8));

        Assert.Equal(new Term(5), Bea.Hears<RemovalNotice>().Header.Term);
        Assert.Equal((ServerRole.Follower, 5), Role());
        Ann.HearsNothing();
    }

    [Fact]
    public void An_uncommitted_removal_causes_no_notice()
    {
        FollowsAnnWithout(Bea.Id, commit: 0);

        Bea.AsksForVote(9, Id(99, 8));

        Bea.HearsNothing();
        Assert.Equal((ServerRole.Follower, 5), Role());
    }

    [Fact]
    public void The_disk_of_a_new_member_does_not_show_that_a_removal_before_it_is_committed()
    {
        Follows(term: 5);
        var cid = new Member(Cid.Id, Cid.Address, MemberRole.Learner);
        var members = Configuration.Of([new(Ann.Id, Ann.Address), cid, new(Sam, "sam:4053")], [Bea.Id]);
        Configuration[] both = [members, members.WithDisk(Cid.Id, new DiskId(12))];
        Ann.Appends(5, EntryId.Zero, LogSlice.Of([.. both.Select((one, at) =>
            LogEntry.Create(Id(at + 1, 5), EntryKind.Configuration, ConfigurationCodec.Encode(one)))]));

        Bea.AsksForVote(9, Id(99, 8));

        Assert.Equal(At(2), Indexes().Last);
        Bea.HearsNothing();
    }

    [Fact]
    public void A_removed_leader_is_followed_until_the_next_one()
    {
        FollowsAnnWithout(Ann.Id, commit: 0);

        Ann.Beats(5, Id(1, 5), commit: 1);
        Assert.Equal(At(1), Indexes().Commit);
        Ann.HearsAll();

        Ann.Appends(5, Id(1, 5), Entries(2, 5), commit: 1);   // The last proposals that it accepted.
        Disk.CatchesUp();
        Assert.Equal(At(2), Ann.HearsAll().OfType<AppendAccepted>().Last().Matched);

        Bea.Beats(6, Id(2, 5), commit: 2);
        Ann.Beats(5, Id(2, 5), commit: 2);
        Ann.Hears<RemovalNotice>();
    }

    [Fact]
    public void A_notice_is_not_answered_with_a_notice()
    {
        FollowsAnnWithout(Bea.Id);

        Bea.Says(new RemovalNotice(new MessageHeader(Cluster, Group, Bea.Id, new Term(3))));

        Bea.HearsNothing();
        WaitUntil(ServerRole.PreCandidate);   // A removed member cannot decide about others either.
    }

    [Theory]
    [InlineData(2)]
    [InlineData(9)]
    public void A_server_that_learns_of_its_removal_no_longer_campaigns(int term)
    {
        AsksForPreVotes(term: 4, log: [4]);

        AllReportTheRemoval(term);
        Wait(2000);

        Assert.Equal((ServerRole.Follower, 4), Role());
        Ann.PreVotes(5);
        Bea.PreVotes(5);
        Disk.HearsNothing();
        Assert.Equal((ServerRole.Follower, 4), Role());
    }

    // One faulty member could otherwise shut out all others.
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_server_with_a_live_leader_ignores_refusals_from_other_members(bool isDiskRefusal)
    {
        FollowsAnn(term: 5, log: [5]);
        var header = new MessageHeader(Cluster, Group, Bea.Id, new Term(5));
        IPeerMessage refusal = isDiskRefusal ? new DiskRefused(header, DiskId.Unknown) : new RemovalNotice(header);

        DropsWithOneWarning("ann leads, and still counts this server as a member", () => Bea.Says(refusal));

        Assert.Equal(Ann.Id, Status().View.Leader);
        Assert.Empty(Status().Problems);

        WaitUntil(ServerRole.PreCandidate);   // Without a leader, only other members can tell it.
        Bea.Says(refusal);
        Assert.Contains("bea", Assert.Single(Status().Problems), StringComparison.Ordinal);
    }

    [Fact]
    public void A_leader_that_has_removed_itself_suspects_nobody_of_the_notice()
    {
        LeadsInHarmony(term: 5);
        Cora.Says(new ChangeMembership(Cluster, Group, 1, [new MemberChange.Remove(Sam)]));
        Times(3, () =>
        {
            Disk.CatchesUp();
            var last = (int)Indexes().Last.Value;
            Ann.Accepts(term: 5, matched: last);
            Bea.Accepts(term: 5, matched: last);
        });
        Assert.Equal((ServerRole.Leader, At(3)), (Status().Role, Indexes().Commit));
        var warnings = CreateTestProbe();
        Sys.EventStream.Subscribe(warnings.Ref, typeof(Akka.Event.Warning));

        Ann.Says(new RemovalNotice(Ann.Header(6)));

        Assert.False(warnings.HasMessages);
    }

    // The third server is down: the cluster needs both others.
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void One_faulty_member_cannot_shut_out_a_voter(bool isLeader)
    {
        if (isLeader) FollowsAnn(term: 5, log: [5]);
        else Follows(term: 5, log: [5]);

        Times(20, () =>
        {
            Ann.Says(new RemovalNotice(Ann.Header(5)));
            if (!isLeader) Ann.Refuses(5, DiskId.Unknown);
            Wait(50);
        });
        Wait(1000);   // Such a late answer looks like a long round trip, for which a pre-candidate waits.
        WaitUntil(ServerRole.PreCandidate);
        Ann.PreVotes(6);
        Disk.CatchesUp();
        Ann.Votes(6);

        Assert.Equal((ServerRole.Leader, 6), Role());
    }

    // Bea answers an election later: then Ann's refusal is too old to count.
    [Fact]
    public void Refusals_of_two_elections_are_no_majority()
    {
        AsksForPreVotes(term: 4, log: [4]);

        Ann.Says(new RemovalNotice(Ann.Header(4)));
        Wait(1000);
        Assert.Empty(Status().Problems);
        Bea.Says(new RemovalNotice(Bea.Header(4)));

        WaitUntil(ServerRole.PreCandidate);
        Assert.Single(Status().Problems);
    }

    [Fact]
    public void A_joining_server_gets_the_next_heartbeat()
    {
        LeadsInHarmony(term: 5);
        Clem.Says(new ChangeMembership(Cluster, Group, 7, [new MemberChange.Add(new Member(Cid.Id, "cid:4053", MemberRole.Learner))]));
        Disk.CatchesUp();

        Wait(50);

        Assert.Equal(new Term(5), Cid.Hears<AppendEntries>().Header.Term);
    }

    /// <summary>Follows Ann in term 5, with a log whose only entry says that one server has left.</summary>
    private void FollowsAnnWithout(ServerId gone, int commit = 1)
    {
        Starts(servers: 4);
        Disk.Hears<OpenLog>();
        var members = new[] { Ann.Id, Bea.Id, Cid.Id, Sam }.Where(id => id != gone).Select(id => new Member(id, $"{id}:4053"));
        var entry = LogEntry.Create(
            Id(1, 5), EntryKind.Configuration, ConfigurationCodec.Encode(Configuration.Of(members, [gone])));
        Disk.Says(Disk.Opened(5, vote: null, LogSlice.Of(entry), int.MaxValue) with
        {
            Configurations = [(At(1), entry.Payload)],
        });
        OpensSnapshots(newest: null);
        Ann.Beats(5, Id(1, 5), commit);
        ForgetAllThatWasSaid();
    }

    // As when all servers were replaced, one after the other. The former members never answer.
    [Fact]
    public void A_removed_voter_believes_one_member_if_the_others_are_gone()
    {
        Follows(term: 5, log: [5]);
        WaitUntil(ServerRole.PreCandidate);

        var view = new ClusterView(new Term(5), Ann.Id, [new(Ann.Id, "ann:4053"), new(new ServerId("dan"), "dan:4053")]);
        Ann.Says(new RemovalNotice(Ann.Header(5)) { View = view });

        Assert.StartsWith("It was removed", Assert.Single(Status().Problems), StringComparison.Ordinal);
    }

    [Fact]
    public void A_server_takes_part_again_if_another_leader_still_sends_it_entries()
    {
        AsksForPreVotes(term: 4, log: [4]);
        AllReportTheRemoval(term: 5);

        Wait(500);
        Ann.Appends(term: 5, previous: Id(1, 4), Entries(2, 5), commit: 1);
        Assert.Single(Status().Problems);   // The last entries from before the removal.

        Wait(1000);
        Ann.Appends(term: 5, previous: Id(1, 4), Entries(2, 5), commit: 1);
        Assert.Empty(Status().Problems);
        Assert.Equal((ServerRole.Follower, 5), Role());
    }

    private void AllReportTheRemoval(int term)
    {
        foreach (var peer in Peers) peer.Says(new RemovalNotice(peer.Header(term)));
    }

    // Seed 724138: no leader could be elected without this server, so none sent it entries.
    [Fact]
    public void A_server_takes_part_again_if_the_sender_of_the_notice_asks_for_its_vote()
    {
        AsksForPreVotes(term: 4, log: [4]);
        Ann.Says(new RemovalNotice(Ann.Header(4)) { View = new ClusterView(new Term(4), Ann.Id, [new(Ann.Id, "ann:4053")]) });
        Wait(1500);

        Bea.AsksForPreVote(proposed: 5, last: Id(1, 4));
        Assert.StartsWith("It was removed", Assert.Single(Status().Problems), StringComparison.Ordinal);

        Ann.AsksForPreVote(proposed: 5, last: Id(1, 4));
        Assert.True(Ann.Hears<PreVoteReply>().Granted);
    }

    // Seed 722156.
    [Fact]
    public void A_server_takes_part_again_if_the_sender_of_the_notice_still_sends_it_entries()
    {
        AsksForPreVotes(term: 4, log: [4]);
        Ann.Says(new RemovalNotice(Ann.Header(5)) { View = new ClusterView(new Term(5), Ann.Id, [new(Ann.Id, "ann:4053")]) });
        Assert.StartsWith("It was removed", Assert.Single(Status().Problems), StringComparison.Ordinal);

        Wait(1500);
        Ann.Appends(term: 5, previous: Id(1, 4), Entries(2, 5), commit: 1);

        Assert.Empty(Status().Problems);
    }
}
