using Akka.Actor;
using Akka.TestKit;
using RaftAkka.Log;
using RaftAkka.Protocol.Engines;
using RaftAkka.Snapshots;
using RaftAkka.Testing.Disks;
using RaftAkka.TestKit.Disks;
using RaftAkka.Tests.Log;

namespace RaftAkka.Tests.Snapshots;

/// <summary>Another program deletes a file that a restart needs. The test plays log and server.</summary>
public sealed class FileWatchTests() : TimerlessTestKit(DurableLogTests.Config)
{
    private readonly SnapshotRig _rig = SnapshotRig.Opened();
    private readonly MemoryDisk _segments = new();

    [Fact]
    public void A_check_is_due_after_a_second()
    {
        Assert.Null(Check(Start(_rig.Store), newest: null));

        ((TestScheduler)Sys.Scheduler).Advance(TimeSpan.FromSeconds(1));

        ExpectMsg<FileCheckDue>();
    }

    [Fact]
    public void A_snapshot_is_reported_from_its_second_miss_until_it_is_back()
    {
        var watch = Start(_rig.Store);
        var snapshot = _rig.Write(5);
        Assert.Null(Check(watch, snapshot));

        _rig.Disk.Remove(SnapshotRig.NameOf(5));
        Assert.Null(Check(watch, snapshot));
        Assert.Same(snapshot, Assert.IsType<FilesMissing>(Check(watch, snapshot)).Of);

        Assert.IsType<FilesComplete>(Check(watch, _rig.Write(5)));
    }

    [Fact]
    public void A_sealed_segment_is_reported()
    {
        var watch = Start(_rig.Store);
        _segments.Put(SegmentHeader.NameOf(1), []);

        Assert.Null(Check(watch, newest: null, active: 3));

        var missing = Assert.IsType<FilesMissing>(Check(watch, newest: null, active: 3));
        Assert.StartsWith(SegmentHeader.NameOf(2), missing.Facts, StringComparison.Ordinal);
    }

    [Fact]
    public void A_file_of_a_checkpoint_is_reported()
    {
        using var state = new TempFolder();
        using var store = new SnapshotStore(() => new MemoryDisk(), state.Path);
        store.Open(SnapshotRig.Ann);
        File.WriteAllText(state["7.sst"], "table");
        using var writer = store.Begin(SnapshotRig.Head(5) with { CheckpointBytes = 5 });
        using var manifest = new CheckpointManifest([new CheckpointFile("7.sst", 5)]);
        writer.Begin(SnapshotSection.Sessions);
        manifest.WriteTo(writer.Begin(SnapshotSection.Machine));
        var snapshot = writer.Commit();
        var watch = Start(store);
        Assert.Null(Check(watch, snapshot));

        File.Delete(state["7.sst"]);

        Assert.Null(Check(watch, snapshot));
        Assert.Matches("7.sst .* is missing", Assert.IsType<FilesMissing>(Check(watch, snapshot)).Facts);
    }

    [Fact]
    public void A_stop_waits_until_a_missing_snapshot_is_back()
    {
        var (watch, snapshot) = (Start(_rig.Store), _rig.Write(5));
        _segments.Put(SegmentHeader.NameOf(1), []);
        _rig.Disk.Remove(SnapshotRig.NameOf(5));
        var host = BeginStop(watch);

        Assert.Null(Check(watch, snapshot));
        Assert.True(Assert.IsType<FilesMissing>(Check(watch, snapshot)).IsStopping);
        Assert.False(host.HasMessages);

        Check(watch, _rig.Write(5));
        host.ExpectMsg<FilesFinished>();
    }

    [Fact]
    public void A_stop_writes_nothing_into_a_wiped_directory()
    {
        var (watch, snapshot) = (Start(_rig.Store), _rig.Write(5));
        _rig.Disk.Remove(SnapshotRig.NameOf(5));
        var host = BeginStop(watch);

        Assert.Null(Check(watch, snapshot));

        Assert.True(host.ExpectMsg<FilesFinished>().IsDirectoryAway);
    }

    [Fact]
    public void A_stop_does_not_wait_for_a_server_that_replaces_no_files()
    {
        var watch = Start(_rig.Store);
        var host = BeginStop(watch);

        watch.Tell(new CannotReplaceFiles());

        host.ExpectMsg<FilesFinished>();
    }

    private TestProbe BeginStop(IActorRef watch)
    {
        var host = CreateTestProbe();
        watch.Tell(new FinishFiles(), host);
        ExpectMsg<FileCheckDue>();
        return host;
    }

    private IActorRef Start(SnapshotStore store) => Sys.ActorOf(FileWatch.Props(store, TestActor, TestActor));

    /// <returns>The report of one check; null if it has none.</returns>
    private IScrubReport? Check(IActorRef watch, StoredSnapshot? newest, long active = 1)
    {
        watch.Tell(new CheckFiles(newest));
        ExpectMsg<ListSegments>();
        watch.Tell(new SegmentScrub(_segments, LogRig.Ann, Oldest: 1, active, SegmentHeader.Bytes));

        // The watch passes this on after its report.
        watch.Tell(new FileCheckDue());
        var report = ExpectMsg<IScrubReport>();
        if (report is FileCheckDue) return null;

        ExpectMsg<FileCheckDue>();
        return report;
    }
}
