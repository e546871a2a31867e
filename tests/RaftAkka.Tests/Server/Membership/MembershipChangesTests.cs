using RaftAkka.Server.State;
using RaftAkka.Tests.Server.Cast;
using RaftAkka.Tests.Support;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.Membership;

/// <summary>The leader's part in changes of membership (§6; dissertation §4).</summary>
public sealed class MembershipChangesTests : ServerStory
{
    public MembershipChangesTests() => (Cid.Disk, Tim.Disk) = (new DiskId(41), new DiskId(51));

    [Fact]
    public void A_change_is_in_effect_when_appended_and_answered_when_committed()
    {
        LeadsInHarmony(term: 5);

        Clem.Says(Asks(new MemberChange.Add(Learner(Cid))));

        Assert.Equal("(ann bea cid+ sam)", Written());
        Assert.Equal(4, Status().View.Members.Count);
        Disk.CatchesUp();
        Clem.HearsNothing();
        Ann.Accepts(5, 2);
        var changed = Clem.Hears<MembersChanged>();
        Assert.Equal((7, Sam, At(2), "(ann bea cid+ sam)"), (changed.Id, changed.Leader, changed.Index, $"{changed.Members}"));

        CommitsBatches(1, with: Ann);
        Clem.HearsNothing();   // One request has one answer.
    }

    [Fact]
    public void A_learner_does_not_count_for_commits()
    {
        HasLearner();
        Cora.Proposes(1);
        Disk.CatchesUp();

        Cid.Accepts(5, 4);
        Assert.Equal(At(3), Indexes().Commit);

        Ann.Accepts(5, 4);
        Assert.Equal(At(4), Indexes().Commit);
    }

    [Fact]
    public void A_learner_that_keeps_up_is_promoted_with_a_joint_configuration()
    {
        HasLearner();

        Cid.Accepts(5, 3);

        Assert.Equal("(ann bea cid sam) from (ann bea sam)", Written());
    }

    [Fact]
    public void A_replica_is_not_promoted()
    {
        HasLearner(MemberRole.Replica);

        Cid.Accepts(5, 3);

        Disk.HearsNothing();
    }

    [Fact]
    public void A_learner_with_a_round_longer_than_an_election_timeout_is_not_promoted()
    {
        HasLearner();
        ForBeats(6, () => Each("ann bea", peer => peer.Accepts(5, 3)));

        Cid.Accepts(5, 3);
        Disk.HearsNothing();

        Cid.Accepts(5, 3);   // The next round was a short one.
        Assert.Equal("(ann bea cid sam) from (ann bea sam)", Written());
    }

    [Theory]
    [InlineData("cid tim")]   // Two of the new voters, but only Sam of the old ones.
    [InlineData("bea")]       // Two of the old voters, but none of the new ones.
    [InlineData("ann")]
    public void A_joint_configuration_commits_only_with_both_majorities(string accepting)
    {
        // Cid and Tim replace Bea and Sam: from (ann bea sam) to (ann cid tim).
        IsReplacingTwo();

        Each(accepting, peer => peer.Accepts(5, 5));

        Assert.Equal(At(4), Indexes().Commit);
    }

    [Theory]
    [InlineData("ann cid")]          // Ann and Cid of the new voters; Ann and Sam of the old ones.
    [InlineData("bea cid tim")]
    public void A_committed_joint_configuration_is_left_at_once(string accepting)
    {
        IsReplacingTwo();

        Each(accepting, peer => peer.Accepts(5, 5));

        Assert.Equal(At(5), Indexes().Commit);
        Assert.Equal("(ann cid tim)", Written());
        Clem.HearsNothing();   // The change is not over before that is committed, too.
    }

    [Fact]
    public void A_removed_leader_does_not_count_itself_and_steps_down_after_the_commit()
    {
        IsReplacingTwo();
        Ann.Accepts(5, 5);
        Cid.Accepts(5, 5);
        Disk.CatchesUp();

        Ann.Accepts(5, 6);
        Assert.Equal((ServerRole.Leader, 5), Role());
        Assert.Equal(At(5), Indexes().Commit);
        Clem.HearsNothing();
        ForgetAllThatWasSaid();

        Tim.Accepts(5, 6);
        Assert.Equal("(ann cid tim)", $"{Clem.Hears<MembersChanged>().Members}");

        // An up-to-date voter campaigns at once.
        Assert.Contains(Ann.HearsAll(), message => message is TimeoutNow);
        Assert.DoesNotContain(Cid.HearsAll().Concat(Tim.HearsAll()), message => message is TimeoutNow);
        Ann.AsksForVote(6, Id(6, 5), isTransfer: true);
        Assert.Equal((ServerRole.Follower, 6), Role());
    }

    [Fact]
    public void A_removed_leader_brings_its_successor_up_to_date_first()
    {
        IsReplacingTwo();
        Ann.Accepts(5, 5);
        Cid.Accepts(5, 5);
        Cora.Proposes(1);
        Disk.CatchesUp();
        Ann.Accepts(5, 6);
        Tim.Accepts(5, 6);
        Assert.DoesNotContain(Ann.HearsAll(), message => message is TimeoutNow);

        Ann.Accepts(5, 7);

        Assert.Contains(Ann.HearsAll(), message => message is TimeoutNow);
    }

    [Fact]
    public void A_removed_leader_without_a_successor_steps_down_after_an_election_timeout()
    {
        LeavesAndNobodyTakesOver();

        Assert.Equal((ServerRole.Follower, 5), Role());
        Assert.Equal(At(6), Cid.HearsAll().OfType<AppendEntries>().Last().LeaderCommit);
    }

    [Fact]
    public void A_removed_leader_that_stepped_down_sends_no_heartbeats()
    {
        A_removed_leader_without_a_successor_steps_down_after_an_election_timeout();
        ForgetAllThatWasSaid();
        Tim.HearsAll();
        Disk.HearsAll();

        Wait(1000);

        Assert.All([Ann, Cid, Tim], peer => peer.HearsNothing());
        Disk.HearsNothing();
    }

    [Fact]
    public void A_removed_leader_that_stepped_down_notices_a_hung_disk()
    {
        LeavesAndNobodyTakesOver(diskHangs: true);

        DropsWithOneWarning("the disk is slow or hangs", () => Wait(1000));
    }

    // The thread is preempted after the answer that commits the leader's removal. By then, no successor has answered
    // recently.
    [Fact]
    public void A_leader_that_steps_down_while_it_handles_an_answer_sends_no_entries()
    {
        Settings = Settings with { WindowEntriesMax = 1 };   // Each entry waits for the answer to the one before.
        IsReplacingTwo();
        Ann.Accepts(5, 5);
        Cid.Accepts(5, 5);
        Disk.CatchesUp();
        Cora.Proposes(1);
        Ann.Accepts(5, 6);
        Tim.HearsAll();

        var scheduler = (ManualScheduler)Sys.Scheduler;
        scheduler.TimePerClockRead = () => Milliseconds(260);
        Tim.Accepts(5, 6);
        scheduler.TimePerClockRead = null;

        Assert.Equal((ServerRole.Follower, 5), Role());
        Assert.All(Tim.HearsAll(), message => Assert.True(Assert.IsType<AppendEntries>(message).Entries.IsEmpty));
    }

    [Fact]
    public void A_new_leader_completes_an_unfinished_change()
    {
        var joint = Joint("ann cid sam", "ann bea sam");
        FollowsAnn(5, log: [5]);
        Ann.Appends(5, Id(1, 5), LogSlice.Of(OfMembers(2, 5, joint)), commit: 1);
        Disk.CatchesUp();
        ForgetAllThatWasSaid();
        WaitUntil(ServerRole.PreCandidate);

        Ann.PreVotes(6);
        Disk.CatchesUp();
        Ann.Votes(6);   // A majority of both sets.
        Disk.CatchesUp();
        Assert.Equal((ServerRole.Leader, 6), Role());
        Ann.Accepts(6, 3);

        Assert.Equal("(ann cid sam)", Written());
    }

    [Theory]
    [InlineData("bea", ServerRole.PreCandidate)]       // Two of the three old voters, one of the three new ones.
    [InlineData("cid tim", ServerRole.PreCandidate)]   // No majority of the old voters.
    [InlineData("bea cid", ServerRole.Candidate)]
    public void An_election_in_a_joint_configuration_needs_both_majorities(string granting, ServerRole role)
    {
        Cid.Disk = Tim.Disk = DiskId.Unknown;   // As in logs of earlier releases.
        FollowsAnn(5, log: [5], servers: 5);
        Ann.Appends(5, Id(1, 5), LogSlice.Of(OfMembers(2, 5, Joint("cid sam tim", "ann bea sam"))), commit: 1);
        Disk.CatchesUp();
        ForgetAllThatWasSaid();
        WaitUntil(ServerRole.PreCandidate);

        Each(granting, peer => peer.PreVotes(6));

        Assert.Equal(role, Role().Role);
    }

    [Fact]
    public void A_second_change_is_refused_during_a_change()
    {
        LeadsInHarmony(term: 5);
        Clem.Says(Asks(new MemberChange.Add(Learner(Cid))));
        Written();

        Cora.Says(Asks(new MemberChange.Remove(Bea.Id)));

        Assert.Equal(MembershipRefusal.ChangeUnderWay, Cora.Hears<MembersNotChanged>().Reason);
        Disk.HearsNothing();
    }

    [Fact]
    public void A_change_is_refused_before_the_leader_has_committed_an_entry()
    {
        Leads(term: 5);

        Clem.Says(Asks(new MemberChange.Add(Learner(Cid))));

        Assert.Equal(MembershipRefusal.NoOwnTermCommit, Clem.Hears<MembersNotChanged>().Reason);
        Disk.HearsNothing();
    }

    [Fact]
    public void A_repeated_change_is_answered_as_done()
    {
        HasLearner(MemberRole.Replica);

        Clem.Says(Asks(new MemberChange.Add(new Member(Cid.Id, "cid:4053", MemberRole.Replica))));

        Assert.Equal((7, At(3)), Clem.Hears<MembersChanged>() is var changed ? (changed.Id, changed.Index) : default);
        Disk.HearsNothing();
    }

    [Fact]
    public void After_lost_leadership_the_outcome_of_a_change_is_unknown()
    {
        LeadsInHarmony(term: 5);
        Clem.Says(Asks(new MemberChange.Add(Learner(Cid))));
        Written();

        Ann.Beats(6, Id(1, 5));

        Assert.Null(Clem.Hears<MembersNotChanged>().Reason);
    }

    [Fact]
    public void A_follower_refers_a_change_to_the_leader()
    {
        FollowsAnn(term: 5);

        Clem.Says(Asks(new MemberChange.Remove(Bea.Id)));

        var no = Clem.Hears<MembersNotChanged>();
        Assert.Equal((null, Ann.Id), (no.Reason, no.View.Leader));
    }

    [Fact]
    public void A_removed_server_is_notified_and_dropped_when_it_is_silent()
    {
        LeadsInHarmony(term: 5);
        Clem.Says(Asks(new MemberChange.Remove(Bea.Id)));
        Disk.CatchesUp();
        Ann.Accepts(5, 2);
        Bea.Accepts(5, 2);
        Disk.CatchesUp();
        Ann.Accepts(5, 3);
        Assert.Equal("(ann sam)", $"{Clem.Hears<MembersChanged>().Members}");
        Assert.Contains(Bea.HearsAll(), message => message is AppendEntries { Entries.Last.Index: var last } && last == At(3));

        Bea.Accepts(5, 3);
        Bea.Hears<RemovalNotice>();
        ForBeats(9, AnnAccepts);
        Assert.NotEmpty(Bea.HearsAll());
        ForBeats(2, AnnAccepts);
        Bea.HearsAll();
        ForBeats(2, AnnAccepts);

        Bea.HearsNothing();
        Assert.NotEmpty(Ann.HearsAll());

        void AnnAccepts() => Ann.Accepts(5, 3);
    }

    [Fact]
    public void A_leader_that_has_committed_its_removal_says_so()
    {
        LeavesAndNobodyTakesOver();

        Assert.Contains(ServerProblems.Removed, Status().Problems);
    }

    [Fact]
    public void A_removed_leader_hands_over_once_although_it_commits_more()
    {
        IsReplacingTwo();
        Each("ann cid", peer => peer.Accepts(5, 5));
        Cora.Proposes(batch: 1);
        Disk.CatchesUp();
        Ann.Accepts(5, 7);
        Tim.Accepts(5, 6);
        Assert.Single(Ann.HearsAll().OfType<TimeoutNow>());

        Tim.Accepts(5, 7);

        Assert.Equal(At(7), Indexes().Commit);
        Each("ann cid tim", peer => Assert.Empty(peer.HearsAll().OfType<TimeoutNow>()));
    }

    private static ChangeMembership Asks(params MemberChange[] changes) => new(Cluster, Group, 7, changes);

    private static Member Learner(Peer peer) => new(peer.Id, $"{peer.Id}:4053", MemberRole.Learner);

    /// <summary>Cid is a member that does not vote, and has all but the entry that names its disk; all is committed.</summary>
    private void HasLearner(MemberRole role = MemberRole.Learner)
    {
        LeadsInHarmony(term: 5);
        Clem.Says(Asks(new MemberChange.Add(Learner(Cid) with { Role = role })));
        Cid.Accepts(5, 1);
        Disk.CatchesUp();
        Ann.Accepts(5, 3);
        Bea.Accepts(5, 3);
        ForgetAllThatWasSaid();
        Assert.Equal(At(3), Indexes().Commit);
    }

    /// <summary>Cid and Tim take Bea's and Sam's place; entry 5 says so, and is on Sam's disk only.</summary>
    private void IsReplacingTwo()
    {
        LeadsInHarmony(term: 5);
        Clem.Says(Asks(
            new MemberChange.Add(Learner(Cid) with { Role = MemberRole.Replica }),
            new MemberChange.Add(Learner(Tim) with { Role = MemberRole.Replica })));
        Cid.Accepts(5, 2);
        Tim.Accepts(5, 2);
        Disk.CatchesUp();
        Each("ann cid", peer => peer.Accepts(5, 4));
        foreach (var listener in new[] { Clem, Cid, Tim }) listener.HearsAll();
        Clem.Says(Asks(
            new MemberChange.Remove(Sam), new MemberChange.Remove(Bea.Id),
            new MemberChange.SetRole(Cid.Id, MemberRole.Voter), new MemberChange.SetRole(Tim.Id, MemberRole.Voter)));
        Disk.CatchesUp();
        ForgetAllThatWasSaid();
    }

    /// <summary>Sam's removal is committed, and an election timeout passes.</summary>
    private void LeavesAndNobodyTakesOver(bool diskHangs = false)
    {
        IsReplacingTwo();
        Ann.Accepts(5, 5);
        Cid.Accepts(5, 5);
        if (!diskHangs) Disk.CatchesUp();
        Ann.Accepts(5, 6);
        Tim.Accepts(5, 6);

        ForBeats(6, () => Each("ann tim", peer => peer.Accepts(5, 6)));
    }

    private void Each(string names, Action<Peer> says)
    {
        foreach (var name in names.Split(' ')) says(new[] { Ann, Bea, Cid, Tim }.Single(peer => peer.Id.Value == name));
    }

    /// <summary>The configuration that Sam has written.</summary>
    private string Written()
    {
        var entry = Assert.Single(Disk.Takes().Entries);
        Assert.Equal(EntryKind.Configuration, entry.Kind);
        Assert.True(ConfigurationCodec.TryDecode(entry.Payload.Span, out var configuration));
        return $"{configuration}";
    }
}
