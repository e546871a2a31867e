using RaftAkka.Log;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.Membership;

/// <summary>One server was recovered, and the old majority has returned.</summary>
public sealed class SplitClusterTests : ServerStory
{
    private static readonly FoundingId Founding = new(7);
    private static readonly RecoveryMark Recovery = new(new Term(6));

    [Fact]
    public void The_leader_of_the_old_majority_stops_and_says_to_keep_its_data()
    {
        LeadsInHarmony(term: 5);

        Bea.Says(NoticeFromBea(Bea));

        Assert.Equal(ServerRole.Follower, Status().Role);
        Assert.Contains("Keep its data", Assert.Single(Status().Problems), StringComparison.Ordinal);
        Wait(2000);
        Assert.Equal((ServerRole.Follower, 5), Role());
    }

    [Fact]
    public void A_leader_goes_on_if_a_notice_counts_most_of_its_voters_as_members()
    {
        LeadsInHarmony(term: 5);

        Bea.Says(NoticeFromBea(Ann, Bea));

        Assert.Equal(ServerRole.Leader, Status().Role);
    }

    [Fact]
    public void A_notice_that_withholds_addresses_leaves_out_no_member()
    {
        LeadsInHarmony(term: 5);
        var notice = NoticeFromBea(Bea);

        Bea.Says(notice with { View = notice.View! with { Withheld = [new(Ann.Id, MemberRole.Voter)] } });

        Assert.Equal(ServerRole.Leader, Status().Role);
    }

    [Theory]
    [InlineData(9, 1)]   // It leads a later term.
    [InlineData(7, 1)]   // It leads the same term.
    [InlineData(6, 3)]   // It has committed another entry 3.
    [InlineData(6, 50)]  // It has committed more than this log has.
    public void The_recovered_server_reports_a_removed_leader_with_another_history(int term, int commit)
    {
        LeadsAfterRecovery();

        Ann.Says(HeartbeatFromAnn(term, commit));

        Ann.Hears<RemovalNotice>();
        Assert.Equal((ServerRole.Leader, 7), Role());
        Assert.Contains("ann has led a second", Assert.Single(Status().Problems), StringComparison.Ordinal);
    }

    [Fact]
    public void An_old_leader_that_begins_with_a_snapshot_is_stopped_once_its_heartbeat_shows_the_split()
    {
        LeadsAfterRecovery();

        Ann.Sends(term: 5, Snapshot(1, 5));
        Ann.HearsNothing();
        Ann.Says(HeartbeatFromAnn(term: 5, commit: 50));

        Ann.Hears<RemovalNotice>();
        Assert.Contains("ann has led a second", Assert.Single(Status().Problems), StringComparison.Ordinal);
    }

    [Fact]
    public void A_late_heartbeat_from_before_the_removal_is_no_split()
    {
        LeadsAfterRecovery();

        Ann.Says(HeartbeatFromAnn(term: 5, commit: 1));

        Assert.Empty(Status().Problems);
    }

    [Theory]
    [InlineData("cid")]        // It has joined the old side while this server was down.
    [InlineData("ann.gen2")]   // It was repaired meanwhile, and has an address from the settings.
    public void A_leader_that_the_survivor_never_knew_is_reported_and_told_of_the_recovery(string id)
    {
        LeadsAfterRecovery();
        var peer = id == "cid" ? Cid : Ann;

        ForBeats(80, () => peer.Says(HeartbeatFrom(id)));

        Assert.Equal(Recovery, Assert.IsType<RemovalNotice>(peer.HearsAll()[^1]).Recovery);
        Assert.Equal((ServerRole.Leader, 7), Role());
        Assert.Contains($"{id} leads a second", Assert.Single(Status().Problems), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0, ServerRole.Follower)]
    [InlineData(5, ServerRole.Follower)]
    [InlineData(6, ServerRole.Leader)]   // The sender runs on a volume from after that recovery.
    [InlineData(7, ServerRole.Leader)]
    public void Such_a_leader_stops_only_if_it_lacks_that_recovery(int ownRecovery, ServerRole role)
    {
        Member[] members = [new(Sam, "sam:4053"), new(Ann.Id, Ann.Address), new(Bea.Id, Bea.Address)];
        StartsWith(Configuration.Of(members).WithRecovery(new RecoveryMark(new Term(ownRecovery))));
        WinsTerm(7);

        Bea.Says(NoticeFromBea(Bea) with { Recovery = Recovery });

        Assert.Equal(role, Status().Role);
    }

    [Fact]
    public void Single_heartbeats_of_an_unknown_leader_are_no_split()
    {
        LeadsAfterRecovery();

        Every(Seconds(2), 5, () => Cid.Says(HeartbeatFrom("cid")));

        Assert.Empty(Cid.HearsAll());
        Assert.Empty(Status().Problems);
    }

    // Its disk was reset to the time before the cluster grew.
    [Fact]
    public void A_lone_server_that_was_not_recovered_reports_the_split_and_stops_no_other_server()
    {
        LeadsAlone(Configuration.Of([new Member(Sam, "sam:4053")], removed: [Ann.Id]));

        ForBeats(80, () => Cid.Says(HeartbeatFrom("cid")));

        Assert.Empty(Cid.HearsAll());
        Assert.Contains("cid leads a second", Assert.Single(Status().Problems), StringComparison.Ordinal);
    }

    private AppendEntries HeartbeatFrom(string id)
    {
        var heartbeat = HeartbeatFromAnn(term: 9, commit: 1);
        return heartbeat with { Header = heartbeat.Header with { Sender = new ServerId(id) } };
    }

    private RemovalNotice NoticeFromBea(params Peer[] members) => new(Bea.Header(7))
    {
        View = new ClusterView(new Term(7), Bea.Id,
            [.. members.Select(one => new MemberAddress(one.Id, one.Address))]),
    };

    private AppendEntries HeartbeatFromAnn(int term, int commit) => new(
        Ann.Header(term) with { Founding = Founding }, Id(1, 5), LogSlice.Empty, At(commit), ReadRound.None);

    private void LeadsAfterRecovery() =>
        LeadsAlone(Configuration.Of([new Member(Sam, "sam:4053")], [Ann.Id, Bea.Id]).WithRecovery(Recovery));

    // Entry 3 is the first of term 7.
    private void LeadsAlone(Configuration configuration)
    {
        StartsWith(configuration);
        Disk.CatchesUp();
        Disk.CatchesUp();
        MachineApplies();
    }

    // Entry 2 has the members.
    private void StartsWith(Configuration configuration)
    {
        Starts();
        Disk.Hears<OpenLog>();
        var members = configuration.WithFounding(Founding);
        var entry = LogEntry.Create(Id(2, 6), EntryKind.Configuration, ConfigurationCodec.Encode(members));
        var log = LogSlice.Of([LogEntry.Create(Id(1, 5), EntryKind.NoOp, []), entry]);
        Disk.Says(Disk.Opened(6, vote: null, log, int.MaxValue) with
        {
            Configurations = [(At(2), entry.Payload)],
        });
        OpensSnapshots(newest: null);
    }
}
