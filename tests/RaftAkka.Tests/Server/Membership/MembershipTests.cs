using RaftAkka.Log;
using RaftAkka.Snapshots;
using RaftAkka.Testing;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.Membership;

/// <summary>A server uses the latest configuration in its log, committed or not (§6).</summary>
public sealed class MembershipTests : ServerStory
{
    [Fact]
    public void A_configuration_is_in_effect_from_its_append_until_its_replacement()
    {
        FollowsAnn(5, log: [5]);

        Ann.Appends(5, Id(1, 5), LogSlice.Of(OfMembers(2, 5, Logs.Members("ann bea cid sam"))), commit: 1);
        Assert.Equal("ann bea cid sam", Told());

        Bea.Appends(6, Id(1, 5), Entries(2, 6), commit: 1);
        Assert.Equal("ann bea sam", Told());
    }

    // For the leader of term 6, Cid was never a member. The same message replaces the conflicting entries.
    [Fact]
    public void A_replaced_configuration_does_not_contradict_later_ones()
    {
        FollowsAnn(5, log: [5]);
        Ann.Appends(5, Id(1, 5), LogSlice.Of(OfMembers(2, 5, Logs.Members("ann bea cid sam"))), commit: 1);

        var noOp = LogEntry.Create(Id(2, 6), EntryKind.NoOp, []);
        Bea.Appends(6, Id(1, 5), LogSlice.Of(noOp, OfMembers(3, 6, Logs.Members("ann bea dan sam"))), commit: 1);

        Assert.Equal("ann bea dan sam", Told());
    }

    [Fact]
    public void After_a_restart_the_latest_configuration_in_the_log_is_in_effect()
    {
        Restarts(Logs.Members("ann bea cid sam"));

        Assert.Equal("ann bea cid sam", Told());
    }

    [Fact]
    public void A_snapshot_has_the_configuration_of_its_last_entry()
    {
        FollowsFrom(SnapshotOf(Logs.Members("ann cid sam")), term: 5, Id(9, 5), log: []);

        Assert.Equal("ann cid sam", Told());
    }

    // A late append of the leader starts before the log's base. Cid was never removed.
    [Fact]
    public void A_configuration_without_a_current_member_is_dropped_also_before_the_base()
    {
        FollowsFrom(SnapshotOf(Logs.Members("ann cid sam")), term: 5, Id(9, 5), log: []);
        Ann.Beats(5, Id(9, 5), commit: 9);

        var known = Entries(8, 5, 5);
        DropsWithOneWarning("without a server that was never removed", () => Ann.Appends(
            5, Id(7, 5), LogSlice.Of([.. known, OfMembers(10, 5, Logs.Members("ann sam"))]), commit: 9));

        Assert.Equal("ann cid sam", Told());
        Assert.Equal(At(9), Indexes().Last);
    }

    // The leader repeats entries that the snapshot has superseded.
    [Fact]
    public void A_configuration_older_than_the_snapshot_contradicts_nothing()
    {
        FollowsFrom(SnapshotOf(Logs.Members("ann cid sam")), term: 5, Id(9, 5), log: []);

        var late = LogSlice.Of([OfMembers(8, 5, Logs.Members("ann sam")), .. Entries(9, 5, 5)]);
        Ann.Appends(5, Id(7, 5), late, commit: 9);

        Assert.Equal("ann cid sam", Told());
        Assert.Equal(At(10), Indexes().Last);
    }

    [Fact]
    public void A_configuration_in_the_log_overrides_that_of_the_snapshot()
    {
        Starts();
        Disk.Hears<OpenLog>();
        var entry = OfMembers(10, 5, Logs.Members("bea sam"));
        Disk.Says(Disk.Opened(5, vote: null, LogSlice.Of(entry), int.MaxValue, Id(9, 5)) with
        {
            Configurations = [(At(10), entry.Payload)],
        });
        OpensSnapshots(SnapshotOf(Logs.Members("ann cid sam")));

        Assert.Equal("bea sam", Told());
    }

    [Theory]
    [InlineData("ann bea sam+")]
    [InlineData("ann bea sam~")]
    [InlineData("ann bea")]
    public void A_server_without_a_vote_does_not_campaign(string members)
    {
        Restarts(Logs.Members(members), commit: 1);

        Wait(5000);

        Assert.Equal(ServerRole.Follower, Role().Role);
        Ann.HearsNothing();
    }

    [Fact]
    public void A_learner_votes_because_it_may_already_be_promoted()
    {
        Restarts(Logs.Members("ann bea sam+"));

        Bea.AsksForVote(6, Id(1, 5));
        Disk.CatchesUp();

        Assert.True(Bea.Hears<VoteReply>().Granted);
    }

    [Fact]
    public void A_voter_removed_by_an_uncommitted_change_campaigns_as_a_last_resort()
    {
        Ann.Disk = new DiskId(21);
        Restarts(Logs.Members("ann").WithDisks(_ => Ann.Disk), disk: new DiskId(11), before: Joint("ann", "ann bea sam"));

        Wait(1400);
        Assert.Equal(ServerRole.Follower, Role().Role);

        WaitUntil(ServerRole.PreCandidate);
        Bea.HearsNothing();
        Bea.PreVotes(6);
        Assert.Equal(ServerRole.PreCandidate, Role().Role);   // Only the voters of the new configuration count.
        Ann.PreVotes(6);
        Disk.CatchesUp();
        Ann.Votes(6);
        Assert.Equal(ServerRole.Leader, Role().Role);

        Disk.CatchesUp();
        Ann.Accepts(6, 3);
        Assert.Equal(At(3), Indexes().Commit);
        Assert.Contains(Ann.HearsAll(), message => message is TimeoutNow);   // And has nothing left to do.
    }

    [Fact]
    public void A_replica_that_only_its_settings_call_a_voter_never_campaigns()
    {
        Restarts(Logs.Members("ann bea sam~"), before: Logs.Members("ann bea"));

        Wait(5000);

        Assert.Equal(ServerRole.Follower, Role().Role);
        Assert.DoesNotContain(Ann.HearsAll(), message => message is RequestPreVote);
    }

    [Fact]
    public void A_joining_server_waits_for_the_members_from_a_leader()
    {
        Settings = Settings with { Joins = true };
        Follows(term: 0);
        Wait(5000);
        Assert.Equal(ServerRole.Follower, Role().Role);
        Ann.HearsNothing();

        Ann.Appends(5, Id(0, 0), LogSlice.Of(OfMembers(1, 5, Logs.Members("ann bea sam"))), commit: 1);
        Assert.Equal("ann bea sam", Told());
        Disk.CatchesUp();

        WaitUntil(ServerRole.PreCandidate);
    }

    [Fact]
    public void Messages_are_sent_to_the_new_address_of_a_moved_server()
    {
        FollowsAnn(5, log: [5]);

        var members = Configuration.Of(
            [new Member(Ann.Id, "ann:4053"), new Member(Bea.Id, "elsewhere:4053"), new Member(Sam, "sam:4053")]);
        Ann.Appends(5, Id(1, 5), LogSlice.Of(OfMembers(2, 5, members)), commit: 1);

        Assert.Equal("elsewhere:4053", Known[Bea.Id]);
        Assert.Equal("elsewhere:4053", Status().View.Members.Single(member => member.Server == Bea.Id).Address);
    }

    /// <summary>A follower in term 5 whose log has only one configuration, or another one before it.</summary>
    private void Restarts(Configuration members, int commit = 0, DiskId disk = default, Configuration? before = null)
    {
        Starts();
        Disk.Hears<OpenLog>();
        LogEntry[] entries = before is null
            ? [OfMembers(1, 5, members)]
            : [OfMembers(1, 5, before), OfMembers(2, 5, members)];
        Disk.Says(Disk.Opened(5, vote: null, LogSlice.Of(entries), int.MaxValue) with
        {
            Disk = disk,
            Configurations = [.. entries.Select(entry => (entry.Index, entry.Payload))],
        });
        OpensSnapshots(newest: null);
        if (commit > 0) Ann.Beats(5, Id(1, 5), commit);
        ForgetAllThatWasSaid();
    }

    private static StoredSnapshot SnapshotOf(Configuration members) =>
        new(new SnapshotHead(Id(9, 5), ConfigurationCodec.Encode(members)), 1000, 9);

    private string Told() => string.Join(' ', Status().View.Members.Select(member => member.Server).Order());
}
