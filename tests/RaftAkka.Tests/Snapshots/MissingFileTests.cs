using Akka.Actor;
using Akka.TestKit;
using RaftAkka.Log;
using RaftAkka.Protocol.Engines;
using RaftAkka.Settings;
using RaftAkka.Snapshots;
using RaftAkka.Tests.Log;

namespace RaftAkka.Tests.Snapshots;

/// <summary>A file that is missing for a moment is not damaged. The test plays log and server.</summary>
public sealed class MissingFileTests : TimerlessTestKit
{
    private readonly SnapshotRig _rig = SnapshotRig.Opened();
    private readonly LogRig _segments = new(segmentBytes: 4096);
    private readonly TestProbe _log;
    private readonly IActorRef _scrubber;

    public MissingFileTests() : base(DurableLogTests.Config)
    {
        var settings = new RaftNodeSettings
        {
            Cluster = LogRig.Ann.Cluster,
            Server = LogRig.Ann.Server,
            Members = [],
            DataDirectory = "",
            ScrubInterval = TimeSpan.FromDays(1),
        };
        _segments.Open();
        _log = CreateTestProbe();
        _scrubber = Sys.ActorOf(Scrubber.Props(_rig.Store, _log, TestActor, settings));
    }

    [Fact]
    public void A_snapshot_is_lost_only_if_two_passes_in_a_row_miss_it()
    {
        var snapshot = _rig.Write(5);
        var name = SnapshotFileNames.Of(snapshot.Last);
        var bytes = _rig.Bytes(snapshot);
        _rig.Disk.Remove(name);
        Assert.Equal([Absence.New], Pass(snapshot.Last));

        _rig.Disk.Put(name, bytes);
        Assert.Empty(Pass(snapshot.Last));

        _rig.Disk.Remove(name);
        Assert.Equal([Absence.New], Pass(snapshot.Last));
        Assert.Equal([Absence.Lasting], Pass(snapshot.Last));
    }

    [Theory]
    [InlineData(nameof(DiskFailure.NotFound), true)]
    [InlineData(nameof(DiskFailure.Broken), false)]
    [InlineData(nameof(DiskFailure.Refused), false)]
    public void One_pass_drops_no_segment_that_it_cannot_open(string failure, bool secondDrops)
    {
        _segments.Disk.RefusesToOpen = _ => Enum.Parse<DiskFailure>(failure);

        Pass(newest: null);
        Assert.False(_log.ExpectMsg<FindSegment>().Drops);

        Pass(newest: null);
        Assert.Equal(secondDrops, _log.ExpectMsg<FindSegment>().Drops);
    }

    [Fact]
    public void A_restart_does_not_condemn_a_checkpoint_for_a_file_that_is_back()
    {
        var manifest = new CheckpointManifest([new CheckpointFile("checkpoint-1/7.sst", 10)]);
        var missed = new StorageException("") { IsDamage = true, IsMissing = true, DamagedFile = "7.sst" };
        var corrupt = new StorageException("") { IsDamage = true, DamagedFile = "7.sst" };

        Assert.Null(Record.Exception(() => manifest.Check("snapshot", directory: null, missed)));
        Assert.Throws<DamagedSnapshotException>(() => manifest.Check("snapshot", directory: null, corrupt));
    }

    private List<Absence> Pass(EntryId? newest)
    {
        _scrubber.Tell(new BeginScrub(newest));
        _log.ExpectMsg<ListSegments>();
        _scrubber.Tell(
            new SegmentScrub(_segments.Disk, LogRig.Ann, Oldest: 1, Active: 1, SegmentHeader.Bytes));

        var found = new List<Absence>();
        while (ExpectMsg<IScrubReport>() is SnapshotUnverified report) found.Add(report.Absence);
        return found;
    }
}
