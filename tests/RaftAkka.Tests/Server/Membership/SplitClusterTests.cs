using RaftAkka.Log;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.Membership;

/// <summary>One server was recovered, and the old majority has returned.</summary>
public sealed class SplitClusterTests : ServerStory
{
    private static readonly FoundingId Founding = new(7);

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
    public void A_late_heartbeat_from_before_the_removal_is_no_split()
    {
        LeadsAfterRecovery();

        Ann.Says(HeartbeatFromAnn(term: 5, commit: 1));

        Assert.Empty(Status().Problems);
    }

    private RemovalNotice NoticeFromBea(params Peer[] members) => new(Bea.Header(7))
    {
        View = new ClusterView(new Term(7), Bea.Id,
            [.. members.Select(one => new MemberAddress(one.Id, one.Address))]),
    };

    private AppendEntries HeartbeatFromAnn(int term, int commit) => new(
        Ann.Header(term) with { Founding = Founding }, Id(1, 5), LogSlice.Empty, At(commit), ReadRound.None);

    // Entry 2 is the recovery, and entry 3 the first of term 7.
    private void LeadsAfterRecovery()
    {
        Starts();
        Disk.Hears<OpenLog>();
        var members = Configuration.Of([new Member(Sam, "sam:4053")], [Ann.Id, Bea.Id])
            .WithFounding(Founding);
        var entry = LogEntry.Create(Id(2, 6), EntryKind.Configuration, ConfigurationCodec.Encode(members));
        var log = LogSlice.Of([LogEntry.Create(Id(1, 5), EntryKind.NoOp, []), entry]);
        Disk.Says(Disk.Opened(6, vote: null, log, int.MaxValue) with
        {
            Configurations = [(At(2), entry.Payload)],
        });
        OpensSnapshots(newest: null);
        Disk.CatchesUp();
        Disk.CatchesUp();
    }
}
