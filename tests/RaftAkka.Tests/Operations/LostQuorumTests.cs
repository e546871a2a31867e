using RaftAkka.Log;
using RaftAkka.Operations;
using RaftAkka.Protocol.Rules;
using RaftAkka.TestKit.Disks;
using RaftAkka.Tests.Log;
using RaftAkka.Tests.Snapshots;

namespace RaftAkka.Tests.Operations;

/// <summary>A survivor becomes a cluster of one server.</summary>
public sealed class LostQuorumTests : IDisposable
{
    private static readonly ServerId Ann = LogRig.Ann.Server;
    private static readonly ServerId Bea = new("bea");
    private static readonly ServerId Cid = new("cid");
    private static readonly LogSettings Small = new() { SegmentBytes = 4096 };
    private static readonly DiskId AnnsDisk = new(42);

    private readonly MemoryDisk _disk = new();

    public void Dispose() => _disk.Dispose();

    [Fact]
    public void The_survivor_keeps_its_log_and_becomes_the_only_member()
    {
        Write(new Member(Ann, "ann:1", Disk: AnnsDisk), new Member(Bea, "bea:1"), new Member(Cid, "cid:1"));

        var plan = Plan();
        LostQuorum.Run(_disk, plan, Small);

        Assert.Equal([Bea, Cid], plan.Gone);
        using var journal = SegmentedLog.Open(_disk, LogRig.Ann, Small);
        Assert.Equal(new EntryId(new Term(4), new LogIndex(3)), journal.Contents.Last);
        Assert.Equal(new HardState(new Term(4), null), journal.Contents.HardState);
        Assert.True(ConfigurationCodec.TryDecode(journal.Contents.Configurations[^1].Bytes.Span, out var members));
        Assert.Equal(new Member(Ann, "ann:1", Disk: AnnsDisk), Assert.Single(members.Members));
        Assert.Equal([Bea, Cid], members.Removed.AsEnumerable());
        Assert.False(members.IsJoint);
        Assert.Equal(new RecoveryMark(new Term(4)), members.Recovery);
    }

    [Fact]
    public void The_survivor_can_get_a_new_address()
    {
        Write(new Member(Ann, "ann:1"), new Member(Bea, "bea:1"));

        Assert.Equal("new:7", Plan("new:7").Members.Members[0].Address);
    }

    [Fact]
    public void A_surviving_learner_becomes_a_voter()
    {
        Write(new Member(Ann, "ann:1", MemberRole.Learner), new Member(Bea, "bea:1"));

        Assert.Equal(MemberRole.Voter, Plan().Members.Members[0].Role);
    }

    [Fact]
    public void A_log_that_names_no_members_needs_an_address()
    {
        Write();

        var refused = Assert.Throws<OperationRefusedException>(() => Plan());
        Assert.Contains("--address HOST:PORT", refused.Message, StringComparison.Ordinal);
        Assert.Equal(new Member(Ann, "ann:9", Disk: AnnsDisk), Assert.Single(Plan("ann:9").Members.Members));
    }

    [Fact]
    public void A_removed_server_is_refused()
    {
        Write(Configuration.Of([new Member(Bea, "bea:1")], [Ann]));

        var refused = Assert.Throws<OperationRefusedException>(() => Plan());

        Assert.Contains("ann was removed from the cluster", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Damaged_or_missing_data_is_refused()
    {
        Assert.Throws<OperationRefusedException>(() => Plan());

        Write(new Member(Ann, "ann:1"), new Member(Bea, "bea:1"));
        _disk.Damage("00000001.seg", 600);
        Assert.Contains("damaged", Assert.Throws<OperationRefusedException>(() => Plan()).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(10, true)]
    [InlineData(20, false)]
    public void A_damaged_snapshot_is_refused_unless_a_newer_one_is_valid(int damaged, bool isPossible)
    {
        Write(new Member(Ann, "ann:1"), new Member(Bea, "bea:1"));
        var rig = SnapshotRig.Opened();
        rig.WriteEach(10, 20);
        rig.Disk.Damage(SnapshotRig.NameOf(damaged), ^1);

        var report = DataDirectory.Inspect(_disk.AfterKill(), rig.Disk);
        var refused = Record.Exception(() => LostQuorum.Plan(report, "ann:1", now: default));

        Assert.Equal(isPossible, refused is null);
        Assert.Equal(DataVerdict.Damaged, report.Verdict);
        Assert.Contains(
            isPossible ? "Delete the file" : "A start renames it", Assert.Single(report.Damages), StringComparison.Ordinal);
    }

    // An earlier release accepted this term from a forged message. The server would never lead, and log no reason.
    [Theory]
    [InlineData(-2, true)]
    [InlineData(-1, false)]
    public void A_term_without_room_for_an_election_is_refused(int fromGreatest, bool isPossible)
    {
        Write(new Member(Ann, "ann:1"), new Member(Bea, "bea:1"));
        using (var journal = SegmentedLog.Open(_disk, LogRig.Ann, Small))
        {
            journal.Append(new HardState(new Term(Headroom.TermMax + fromGreatest), Vote: null));
            journal.Sync();
            journal.Finish();
        }

        var refused = Record.Exception(() => Plan());

        if (isPossible) Assert.Null(refused);
        else Assert.Contains("'raftakka restore'", Assert.IsType<OperationRefusedException>(refused).Message, StringComparison.Ordinal);
    }

    // A follower crashed after it renamed a received snapshot, and before it wrote the log's new base.
    [Fact]
    public void A_snapshot_newer_than_the_log_is_kept()
    {
        Write(new Member(Ann, "ann:1", Disk: AnnsDisk), new Member(Bea, "bea:1"));
        var rig = SnapshotRig.Opened();
        var inSnapshot = Configuration.Of([new Member(Ann, "ann:7", Disk: AnnsDisk), new Member(Cid, "cid:1")]);
        rig.Write(800, configuration: ConfigurationCodec.Encode(inSnapshot).ToArray());
        var last = SnapshotRig.Last(800);

        var report = DataDirectory.Inspect(_disk.AfterKill(), rig.Disk.AfterKill());
        var plan = LostQuorum.Plan(report, address: null, now: default);
        LostQuorum.Run(_disk, plan, Small);

        Assert.Equal((last, new EntryId(new Term(3), new LogIndex(2))), (report.Last, report.LogLast));
        Assert.Equal([Cid], plan.Gone);
        Assert.Equal("ann:7", plan.Members.Members[0].Address);
        using var journal = SegmentedLog.Open(_disk.AfterKill(), LogRig.Ann, Small);
        Assert.Equal(last, journal.Contents.Base);
        Assert.Equal(new EntryId(last.Term.Next, last.Index.Next), journal.Contents.Last);
        var after = DataDirectory.Inspect(_disk.AfterKill(), rig.Disk.AfterKill());
        Assert.Equal((DataVerdict.Valid, journal.Contents.Last, null), (after.Verdict, after.Last, after.SnapshotBeyondLog));
        Assert.Equal(plan.Members.ToString(), after.Members!.ToString());
    }

    [Fact]
    public void Nothing_is_changed_if_a_node_ran_since_the_plan()
    {
        Write(new Member(Ann, "ann:1"), new Member(Bea, "bea:1"));
        var plan = Plan();
        using (var journal = SegmentedLog.Open(_disk, LogRig.Ann, Small))
        {
            journal.Append(LogRig.State(9));
            journal.Sync();
            journal.Finish();
        }

        Assert.Throws<OperationRefusedException>(() => LostQuorum.Run(_disk, plan, Small));

        using var after = SegmentedLog.Open(_disk, LogRig.Ann, Small);
        Assert.Equal(new LogIndex(2), after.Contents.Last.Index);
    }

    [Fact]
    public void A_refused_recovery_keeps_the_doubt_about_an_earlier_releases_log()
    {
        Write(new Member(Ann, "ann:1"), new Member(Bea, "bea:1"));
        var outdated = Plan() with { Term = Term.Zero };
        _disk.Remove(ControlFile.Name);
        _disk.Damage("00000001.seg", Array.FindLastIndex(_disk.Bytes("00000001.seg"), one => one != 0));

        Assert.Throws<OperationRefusedException>(() => LostQuorum.Run(_disk, outdated, Small));

        using var after = SegmentedLog.Open(_disk, LogRig.Ann, Small);
        Assert.Equal(new Term(3), after.Doubt);
    }

    private LostQuorumPlan Plan(string? address = null) =>
        LostQuorum.Plan(DataDirectory.Inspect(_disk.AfterKill(), snapshots: null), address, now: default);

    private void Write(params Member[] members) =>
        Write(members.Length == 0 ? null : Configuration.Of(members));

    /// <summary>Two entries of term 3, the first with the configuration.</summary>
    private void Write(Configuration? members)
    {
        using var journal = SegmentedLog.Open(_disk, LogRig.Ann, Small, AnnsDisk);
        journal.Append(LogRig.State(3, "bea"));
        journal.Append(members is null
            ? LogRig.Entry(1, 3)
            : LogEntry.Create(
                new EntryId(new Term(3), new LogIndex(1)), EntryKind.Configuration, ConfigurationCodec.Encode(members)));
        journal.Append(LogRig.Entry(2, 3));
        journal.Sync();
        journal.Finish();
    }
}
