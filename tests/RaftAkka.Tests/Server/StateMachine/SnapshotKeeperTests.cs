using RaftAkka.Machine;
using RaftAkka.Server.Membership;
using RaftAkka.Server.Reads;
using RaftAkka.Server.StateMachine;
using RaftAkka.Snapshots;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.StateMachine;

/// <summary>The object that takes and installs snapshots, without the server's actor.</summary>
public sealed class SnapshotKeeperTests
{
    private readonly ServerFixture _sam = new(
        log: [1, 1, 1, 1, 5], commit: 5,
        settings => settings with { SnapshotEveryEntries = 4, SnapshotKeepEntries = 1, SnapshotsKept = 1 });

    private readonly Applier _applier;
    private readonly SnapshotKeeper _keeper;

    public SnapshotKeeperTests()
    {
        _applier = new Applier(_sam.Server, new WaitingReads(_sam.Server));
        _keeper = new SnapshotKeeper(
            _sam.Server, _sam.Members, new LogWriter(_sam.Server, _sam.Members), _applier,
            new OwnReplica(_sam.Server, _applier));
    }

    [Fact]
    public void A_durable_snapshot_compacts_the_log()
    {
        Applies(through: 4);
        _sam.Machine.Hears<CaptureSnapshot>();

        _keeper.OnWritten(new SnapshotWritten(Snapshot(4, 1)), needed: []);

        Assert.Equal(At(4), _keeper.Newest!.Last.Index);
        Assert.Equal(Id(3, 1), _sam.Server.State.Log.Base);   // One entry before it remains.
    }

    [Fact]
    public void An_older_snapshot_from_a_leader_is_ignored()
    {
        _keeper.Install(Snapshot(4, 1), sentIn: new Term(5));

        Assert.Null(_keeper.Newest);
        _sam.Machine.HearsNothing();
    }

    [Fact]
    public void A_newer_snapshot_from_a_leader_replaces_the_state_and_the_log()
    {
        _keeper.Install(Snapshot(9, 5), sentIn: new Term(5));

        Assert.Equal(Id(9, 5), _sam.Machine.Hears<RestoreSnapshot>().Snapshot.Last);
        Assert.Equal((Id(9, 5), Id(9, 5)), (_sam.Server.State.Log.Base, _sam.Server.State.Log.Last));
    }

    [Fact]
    public void A_damaged_snapshot_is_not_replaced_if_there_is_a_newer_one()
    {
        Applies(through: 4);
        _sam.Machine.Hears<CaptureSnapshot>();
        _keeper.OnWritten(new SnapshotWritten(Snapshot(4, 1)), needed: []);

        _keeper.OnVerified(new SnapshotVerified(Snapshot(2, 1), "there is no such file"));

        _sam.Machine.HearsNothing();
    }

    [Fact]
    public void One_snapshot_answers_all_requests_that_came_before_it_was_durable()
    {
        Applies(through: 3);
        _keeper.OnRequest(_sam.Cora);
        _keeper.OnRequest(_sam.Observer);
        _sam.Machine.Hears<CaptureSnapshot>();
        _sam.Machine.HearsNothing();

        _keeper.OnWritten(new SnapshotWritten(Snapshot(3, 1)), needed: []);

        Assert.Equal(At(3), _sam.Cora.Hears<SnapshotTaken>().Index);
        Assert.Equal(At(3), _sam.Observer.Hears<SnapshotTaken>().Index);
    }

    [Fact]
    public void A_needed_snapshot_that_fails_is_taken_again_after_a_pause()
    {
        Applies(through: 2);
        _keeper.TakeSoon();
        _sam.Machine.Hears<CaptureSnapshot>();
        _keeper.OnNotWritten(new SnapshotNotWritten("the disk is full"));

        _keeper.OnApplied(bytes: 0);
        _sam.Machine.HearsNothing();

        _sam.MonotonicClock += SnapshotPolicy.RetryAfter;
        _keeper.OnApplied(bytes: 0);
        _sam.Machine.Hears<CaptureSnapshot>();
    }

    private void Applies(int through)
    {
        _applier.Dispatch();
        _sam.Machine.Hears<ApplyEntries>();
        _keeper.OnApplied(_applier.OnApplied(new Applied(At(through))));
    }
}
