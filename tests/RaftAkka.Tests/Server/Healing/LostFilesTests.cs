using RaftAkka.Log;
using RaftAkka.Machine;
using RaftAkka.Server.Healing;
using RaftAkka.Server.StateMachine;
using RaftAkka.Snapshots;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.Healing;

/// <summary>A running server finds that its next start would lack a file.</summary>
public sealed class LostFilesTests
{
    private static readonly FilesMissing SegmentAtStop = new("it is gone") { Segment = 1, IsStopping = true };

    private readonly RecordingActor _watch = new();
    private ServerFixture _sam = null!;
    private SnapshotKeeper _keeper = null!;
    private LostFiles _files = null!;

    private FilesMissing OfSnapshot => new("it is gone", _keeper.Newest);

    [Theory, InlineData(true, false, 1), InlineData(false, false, 0), InlineData(true, true, 0)]
    public void Only_a_healing_server_writes_a_missing_snapshot_again_and_never_a_checkpoint(
        bool heals, bool isCheckpoint, int captures)
    {
        HasSnapshot(heals, isCheckpoint);

        Assert.Null(Receives(OfSnapshot));

        Assert.Equal(captures, _sam.Machine.HearsAll().Count);
        Assert.Matches(
            captures == 1 ? "writes the snapshot again" : heals ? "until the scrub" : "replace the server",
            _files.Problem);
    }

    [Fact]
    public void A_failed_rewrite_is_repeated_after_a_pause_and_a_slow_one_is_not()
    {
        HasSnapshot();
        Receives(OfSnapshot);
        _sam.Machine.Hears<CaptureSnapshot>();
        _keeper.OnNotWritten(new SnapshotNotWritten("The disk is full."));
        Receives(OfSnapshot);
        _sam.Machine.HearsNothing();

        _sam.MonotonicClock += SnapshotPolicy.RetryAfter;
        Receives(OfSnapshot);
        _sam.Machine.Hears<CaptureSnapshot>();

        _sam.MonotonicClock += SnapshotPolicy.RetryAfter;
        Receives(OfSnapshot);
        _sam.Machine.HearsNothing();
    }

    [Fact]
    public void A_state_that_must_not_be_saved_needs_no_snapshot()
    {
        HasSnapshot();
        _sam.Server.MachineHealth.IsUnchecked = true;

        Receives(new FileCheckDue());
        Receives(OfSnapshot);

        Assert.Null(_watch.Hears<CheckFiles>().Newest);
        Assert.Null(_files.Problem);
    }

    [Fact]
    public void A_stop_has_the_log_drop_a_missing_segment_at_once()
    {
        HasSnapshot();

        Assert.Null(Receives(SegmentAtStop));

        var failure = new ReadFailure(ReadFailureKind.Missing, "it is gone");
        Assert.Equal(
            new FindSegment(1, failure, Drops: true) { IsUrgent = true }, _sam.Log.Hears<FindSegment>());
        Assert.Matches("It tries to replace the file first", _files.Problem);
        _watch.HearsNothing();
    }

    [Fact]
    public void A_stop_without_healing_does_not_wait()
    {
        HasSnapshot(heals: false);

        Receives(SegmentAtStop);

        _watch.Hears<CannotReplaceFiles>();
        _sam.Log.HearsNothing();
        Assert.DoesNotMatch("It tries to replace", _files.Problem);
    }

    [Theory, InlineData(true), InlineData(false)]
    public void A_stop_tries_once_to_replace_a_snapshot(bool isGone)
    {
        HasSnapshot();
        var missing = OfSnapshot with { IsStopping = true, IsGone = isGone };

        Assert.Equal(
            isGone ? ReadFailureKind.Missing : ReadFailureKind.Damaged, Receives(missing)!.Failure.Kind);
        _watch.HearsNothing();

        Assert.Null(Receives(missing));
        _watch.Hears<CannotReplaceFiles>();
    }

    private SnapshotUnverified? Receives(IScrubReport report) => _files.Receive(report, _watch);

    private void HasSnapshot(bool heals = true, bool isCheckpoint = false)
    {
        _sam = new ServerFixture(log: [5, 5, 5], commit: 3, settings => settings with { Heals = heals });
        var parts = new LeaderFixture(_sam);
        parts.Applies();
        (_keeper, _files) = (parts.Keeper, new LostFiles(_sam.Server, parts.Keeper));
        var snapshot = Snapshot(3, 5);
        parts.TakesSnapshot(
            snapshot with { Head = snapshot.Head with { CheckpointBytes = isCheckpoint ? 100 : null } });
        _sam.Log.HearsAll();
    }
}
