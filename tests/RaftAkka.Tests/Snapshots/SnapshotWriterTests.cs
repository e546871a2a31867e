using System.Text;
using Akka.Actor;
using Akka.Event;
using Akka.TestKit;
using RaftAkka.Log;
using RaftAkka.Snapshots;
using RaftAkka.TestKit.Disks;
using RaftAkka.Tests.Support;

namespace RaftAkka.Tests.Snapshots;

public sealed class SnapshotWriterTests : StillTestKit
{
    private readonly SnapshotRig _rig = new();
    private readonly TestProbe _server;
    private readonly TestProbe _log;
    private readonly SnapshotStore _store;
    private readonly IActorRef _writer;
    private Exception? _failure;

    public SnapshotWriterTests()
    {
        (_server, _log) = (CreateTestProbe(), CreateTestProbe());
        Sys.EventStream.Subscribe(_log.Ref, typeof(Warning));
        _store = new SnapshotStore(() => _rig.Disk);
        _writer = StartSupervised(SnapshotWriter.Props(_store), cause => _failure = cause);
    }

    [Fact]
    public void An_empty_disk_has_no_snapshot()
    {
        Tell(new OpenSnapshots(SnapshotRig.Ann));

        Assert.Null(Assert.IsType<SnapshotsOpened>(Heard()).Newest);
    }

    [Fact]
    public void Without_a_free_file_descriptor_it_opens_the_snapshots_later()
    {
        _rig.Open();
        _rig.Write(20);
        _rig.Disk.RefusesToOpen = _ => DiskFailure.OutOfResources;

        Tell(new OpenSnapshots(SnapshotRig.Ann));
        Pass(SnapshotWriter.ResourcesRetryInterval);
        Assert.Null(Heard());
        Assert.Contains("the snapshots cannot be opened at the moment", Warned(), StringComparison.Ordinal);
        Assert.Null(Warned());

        _rig.Disk.RefusesToOpen = _ => null;
        Pass(SnapshotWriter.ResourcesRetryInterval);

        Assert.Equal(SnapshotRig.Last(20), Assert.IsType<SnapshotsOpened>(Heard()).Newest?.Last);
        Assert.Null(_failure);
    }

    [Fact]
    public void A_captured_state_is_written_and_reported_when_durable()
    {
        Tell(new OpenSnapshots(SnapshotRig.Ann));
        Heard();
        var (sessions, machine) = (new Source("sessions"), new Source("machine"));

        Tell(new WriteSnapshot(SnapshotRig.Head(20, [1, 2]), sessions, machine));

        var written = Assert.IsType<SnapshotWritten>(Heard()).Snapshot;
        Assert.True(sessions.IsDisposed && machine.IsDisposed);
        Assert.Equal(written.Checksum, _rig.LosePower(new Random(1))?.Checksum);
        var contents = _rig.Contents(written);
        Assert.Equal("sessions"u8, contents.Sessions);
        Assert.Equal("machine"u8, contents.Machine);
        Assert.Equal([1, 2], _rig.Found!.Head.Configuration.ToArray());
    }

    [Fact]
    public void It_finds_the_newest_valid_snapshot_and_logs_a_damaged_one()
    {
        _rig.Open();
        _rig.Write(20);
        _rig.Write(30);
        _rig.Disk.Damage(SnapshotRig.NameOf(30), ^1);

        Tell(new OpenSnapshots(SnapshotRig.Ann));

        Assert.Equal(SnapshotRig.Last(20), Assert.IsType<SnapshotsOpened>(Heard()).Newest?.Last);
        Assert.Contains("is damaged at byte", Warned());
    }

    [Fact]
    public void An_exception_in_Dispose_of_a_captured_state_has_no_effect()
    {
        Tell(new OpenSnapshots(SnapshotRig.Ann));
        Heard();
        var machine = new Source("state") { ThrowsAtDisposal = new InvalidOperationException("a bug of the machine's") };

        Tell(new WriteSnapshot(SnapshotRig.Head(20), new Source("sessions"), machine));

        Assert.IsType<SnapshotWritten>(Heard());
        Assert.Contains("threw when its captured state was disposed", Warned());
        Assert.Null(_failure);
    }

    [Fact]
    public void An_exception_of_the_state_machine_fails_only_the_snapshot()
    {
        Tell(new OpenSnapshots(SnapshotRig.Ann));
        Heard();
        var machine = new Source("half of it") { Throws = new InvalidOperationException("a bug of the machine's") };
        var sessions = new Source("sessions");

        Tell(new WriteSnapshot(SnapshotRig.Head(20), sessions, machine));

        Assert.Contains("a bug of the machine's", Assert.IsType<SnapshotNotWritten>(Heard()).Facts);
        Assert.Contains("the state machine could not write its snapshot", Warned());
        Assert.True(sessions.IsDisposed && machine.IsDisposed);
        Assert.Empty(_rig.Disk.List());

        Tell(new WriteSnapshot(SnapshotRig.Head(21), new Source("a"), new Source("b")));
        Assert.IsType<SnapshotWritten>(Heard());
        Assert.Null(_failure);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_full_disk_fails_only_the_snapshot(bool machineHidesIt)
    {
        Tell(new OpenSnapshots(SnapshotRig.Ann));
        Heard();
        _rig.Disk.FaultAt = (number, operation) =>
            number > 3 && operation == DiskOperation.Write ? DiskFault.FailForSpace : DiskFault.None;

        var machine = new Source(new string('x', 500_000)) { HidesWhatTheDiskSays = machineHidesIt };
        Tell(new WriteSnapshot(SnapshotRig.Head(20), new Source("sessions"), machine));

        Assert.Contains("no space for the snapshot of 20@1", Assert.IsType<SnapshotNotWritten>(Heard()).Facts);
        Assert.Contains("no space left", Warned());
        Assert.Empty(_rig.Disk.List());
        Assert.Null(_failure);

        _rig.Disk.FaultAt = (_, _) => DiskFault.None;
        Tell(new WriteSnapshot(SnapshotRig.Head(21), new Source("a"), new Source("b")));
        Assert.IsType<SnapshotWritten>(Heard());
    }

    [Fact]
    public void A_failed_snapshot_that_cannot_be_deleted_is_deleted_before_the_next()
    {
        Tell(new OpenSnapshots(SnapshotRig.Ann));
        Heard();
        _rig.Disk.FaultAt = (number, operation) => operation switch
        {
            DiskOperation.Write when number > 3 => DiskFault.FailForSpace,
            DiskOperation.Delete => DiskFault.Fail,
            _ => DiskFault.None,
        };
        Tell(new WriteSnapshot(SnapshotRig.Head(20), new Source("sessions"), new Source(new string('x', 500_000))));
        Assert.Contains("no space for the snapshot of 20@1", Assert.IsType<SnapshotNotWritten>(Heard()).Facts);
        Assert.Single(_rig.Disk.List());

        _rig.Disk.FaultAt = (_, _) => DiskFault.None;
        Tell(new WriteSnapshot(SnapshotRig.Head(21), new Source("a"), new Source("b")));

        Assert.IsType<SnapshotWritten>(Heard());
        Assert.Equal([SnapshotFileNames.Of(SnapshotRig.Head(21).Last)], _rig.Disk.List());
        Assert.Null(_failure);
    }

    [Theory]
    [InlineData("Write")]
    [InlineData("Sync")]
    [InlineData("Rename")]
    [InlineData("SyncDirectory")]
    public void A_broken_disk_stops_the_writer_without_an_acknowledgement(string operation)
    {
        Tell(new OpenSnapshots(SnapshotRig.Ann));
        Heard();
        _rig.Disk.FaultAt = (_, at) => at == Enum.Parse<DiskOperation>(operation) ? DiskFault.Fail : DiskFault.None;

        Tell(new WriteSnapshot(SnapshotRig.Head(20), new Source("a"), new Source("b")));

        Assert.Equal(DiskFailure.Broken, Assert.IsType<DiskException>(_failure).Failure);
        Assert.Null(Heard());
    }

    [Fact]
    public void An_unreadable_disk_stops_the_writer_at_the_start()
    {
        _rig.Disk.FaultAt = (_, _) => DiskFault.Fail;

        Tell(new OpenSnapshots(SnapshotRig.Ann));

        Assert.StartsWith("raft ann: the snapshots could not be opened: ", Assert.IsType<DiskException>(_failure).Message);
        Assert.Null(Heard());
    }

    [Fact]
    public void An_old_snapshot_that_cannot_be_deleted_is_tried_again_later()
    {
        Tell(new OpenSnapshots(SnapshotRig.Ann));
        Tell(new WriteSnapshot(SnapshotRig.Head(10), new Source("a"), new Source("b")));
        Tell(new WriteSnapshot(SnapshotRig.Head(20), new Source("a"), new Source("b")));
        _rig.Disk.FaultAt = (_, _) => DiskFault.Fail;

        Tell(new PruneSnapshots(1, []));
        Assert.Contains("an old snapshot could not be deleted", Warned());
        _rig.Disk.FaultAt = (_, _) => DiskFault.None;
        Tell(new PruneSnapshots(1, []));

        Assert.Equal([SnapshotRig.NameOf(20)], _rig.Disk.List());
        Assert.Null(_failure);
    }

    [Fact]
    public void Snapshots_that_the_server_no_longer_needs_are_deleted()
    {
        Tell(new OpenSnapshots(SnapshotRig.Ann));
        Tell(new WriteSnapshot(SnapshotRig.Head(10), new Source("a"), new Source("b")));
        Tell(new WriteSnapshot(SnapshotRig.Head(20), new Source("a"), new Source("b")));
        Tell(new WriteSnapshot(SnapshotRig.Head(30), new Source("a"), new Source("b")));

        Tell(new PruneSnapshots(1, [SnapshotRig.Last(10)]));

        Assert.Equal([SnapshotRig.NameOf(10), SnapshotRig.NameOf(30)], _rig.Disk.List());
    }

    [Fact]
    public void A_snapshot_that_was_damaged_later_is_detected_and_renamed()
    {
        Tell(new OpenSnapshots(SnapshotRig.Ann));
        Heard();
        Tell(new WriteSnapshot(SnapshotRig.Head(10), new Source("a"), new Source("b")));
        var snapshot = Assert.IsType<SnapshotWritten>(Heard()).Snapshot;
        Tell(new VerifySnapshot(snapshot));
        Assert.Equal(new SnapshotVerified(snapshot, null), Heard());

        _rig.Disk.Damage(SnapshotRig.NameOf(10), ^10);
        Tell(new VerifySnapshot(snapshot));

        Assert.Contains("is damaged at byte", Assert.IsType<SnapshotVerified>(Heard()).Problem, StringComparison.Ordinal);
        Assert.Equal([SnapshotRig.NameOf(10) + ".damaged"], _rig.Disk.List());
        Tell(new VerifySnapshot(snapshot));
        Assert.Contains("there is no", Assert.IsType<SnapshotVerified>(Heard()).Problem, StringComparison.Ordinal);
        Assert.Null(_failure);
    }

    [Theory, InlineData(true), InlineData(false)]
    public void A_marker_that_is_not_written_or_synced_costs_only_a_warning(bool isWritten)
    {
        using var none = new NoPairs();
        using var engine = new SimulatedEngine(new MemoryDisk());
        using var copy = engine.Import(none);
        _store.State = new StateStorage(() => engine);
        Tell(new OpenSnapshots(SnapshotRig.Ann));
        Heard();
        var (failing, count) = (isWritten ? DiskOperation.Sync : DiskOperation.Write, 0);
        _rig.Disk.FaultAt = (_, kind) => kind == failing && count++ == 0 ? DiskFault.Fail : DiskFault.None;
        _store.JournalEnd.Note(new OffsetMarker(5, SnapshotRig.Last(20).Index));

        Tell(new WriteCheckpoint(SnapshotRig.Head(20, [1, 2]), new Source("sessions"), copy));

        Assert.IsType<CheckpointEnded>(Heard());
        Assert.IsType<SnapshotWritten>(Heard());
        Assert.Contains("last offset could not be stored", Warned(), StringComparison.Ordinal);
        Assert.Null(_failure);
    }

    private void Tell(object message) => _writer.Tell(message, _server.Ref);

    private object? Heard() => _server.ReceiveOne(TimeSpan.Zero);

    private string? Warned() => (_log.ReceiveOne(TimeSpan.Zero) as Warning)?.Message.ToString();

    private sealed class Source(string text) : ISnapshotSource
    {
        public Exception? Throws { get; init; }

        public Exception? ThrowsAtDisposal { get; init; }

        public bool HidesWhatTheDiskSays { get; init; }

        public bool IsDisposed { get; private set; }

        public void WriteTo(Stream destination)
        {
            try
            {
                destination.Write(Encoding.ASCII.GetBytes(text));
            }
            catch (IOException e) when (HidesWhatTheDiskSays)
            {
                throw new InvalidOperationException("something went wrong", e);
            }

            if (Throws is not null) throw Throws;
        }

        public void Dispose()
        {
            IsDisposed = true;
            if (ThrowsAtDisposal is not null) throw ThrowsAtDisposal;
        }
    }
}
