using Akka.Event;
using RaftAkka.KeyValue;
using RaftAkka.Machine;
using RaftAkka.Server.Messages;
using RaftAkka.Snapshots;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.StateMachine;

/// <summary>Clem is the host, which stops a server of an application's state machine.</summary>
public sealed class StopSnapshotTests : ServerStory
{
    public StopSnapshotTests() => Features = new MachineFeatures(new Tally());

    [Fact]
    public void The_stop_waits_for_a_snapshot_of_all_committed_entries()
    {
        FollowsAnn(term: 5, log: [5, 5], commit: 2);
        Clem.Says(new SaveState());
        MachineApplies();
        Wait(10);

        Machine.Hears<CaptureSnapshot>();
        Clem.HearsNothing();
        Machine.Says(new SnapshotWritten(Snapshot(2, 5)));
        Wait(10);

        Clem.Hears<ReadyToStop>();
    }

    [Fact]
    public void A_state_that_the_newest_snapshot_has_is_not_written_again()
    {
        FollowsFrom(Snapshot(2, 5), term: 5, @base: Id(2, 5), log: []);

        Clem.Says(new SaveState());

        Clem.Hears<ReadyToStop>();
        Machine.HearsNothing();
    }

    [Fact]
    public void A_server_without_a_leader_names_the_entries_that_it_cannot_save()
    {
        FollowsFrom(Snapshot(2, 5), term: 5, @base: Id(2, 5), log: [5], cached: 0);

        DropsWithOneWarning("no leader has told it", () => Clem.Says(new SaveState()));

        Clem.Hears<ReadyToStop>();
    }

    [Theory, InlineData(false), InlineData(true)]
    public void Last_entries_are_only_a_reason_to_warn_if_one_is_a_command(bool hasCommand)
    {
        FollowsFrom(Snapshot(2, 5), term: 5, @base: Id(2, 5), log: []);
        LogEntry[] tail =
        [
            LogEntry.Create(Id(3, 5), EntryKind.NoOp, []),
            hasCommand ? Entry(4, 5, "put") : LogEntry.Create(Id(4, 5), EntryKind.NoOp, []),
            LogEntry.Create(Id(5, 5), EntryKind.Digest, []),
        ];
        Ann.Appends(term: 5, Id(2, 5), LogSlice.Of(tail), commit: 2);
        Disk.CatchesUp();
        var warnings = CreateTestProbe();
        Sys.EventStream.Subscribe(warnings.Ref, typeof(Warning));

        Clem.Says(new SaveState());
        ForBeats(25, () => { });

        Clem.Hears<ReadyToStop>();
        Assert.Equal(hasCommand, warnings.ReceiveOne(TimeSpan.Zero) is not null);
    }

    [Fact]
    public void A_follower_saves_the_entries_that_it_has_stored_and_stores_no_more()
    {
        FollowsAnn(term: 5, log: [5, 5], commit: 1);
        MachineApplies();
        Clem.Says(new SaveState());
        Machine.HearsNothing();   // The leader may have acknowledged entry 2.

        Ann.Appends(term: 5, Id(3, 5), Entries(4, 5), commit: 3);
        Ann.Appends(term: 5, Id(2, 5), Entries(3, 5), commit: 3);
        MachineApplies();
        Wait(10);

        Machine.Hears<CaptureSnapshot>();
        Assert.Equal((At(2), At(2), At(2)), Indexes());
        Ann.HearsNothing();
    }

    [Fact]
    public void A_follower_commits_no_entry_that_the_leader_may_lack()
    {
        FollowsAnn(term: 5, log: [5, 5], commit: 1);
        Clem.Says(new SaveState());

        Bea.Beats(term: 6, Id(2, 6), commit: 2);

        Assert.Equal(At(1), Indexes().Commit);
    }

    [Fact]
    public void A_leader_tells_its_commit_index_and_steps_down()
    {
        LeadsInHarmony(term: 5);

        Clem.Says(new SaveState());

        Assert.Equal(At(1), Ann.Hears<AppendEntries>().LeaderCommit);
        Assert.Equal((ServerRole.Follower, 5), Role());
        Machine.Hears<CaptureSnapshot>();
    }

    [Fact]
    public void A_leader_hands_over_only_after_it_has_told_that_its_whole_log_is_committed()
    {
        LeadsInHarmony(term: 5);
        Cora.Proposes(batch: 1);
        Clem.Says(PrepareToStop.Instance);
        Ann.Accepts(term: 5, matched: 2, applied: 1);
        Assert.Empty(Ann.HearsAll().OfType<TimeoutNow>());   // The leader's own disk is slower.

        Disk.CatchesUp();
        Ann.Accepts(term: 5, matched: 2, applied: 1);

        var heard = Ann.HearsAll();
        Assert.Equal(At(2), Assert.IsType<AppendEntries>(heard[^2]).LeaderCommit);
        Assert.IsType<TimeoutNow>(heard[^1]);
    }

    [Fact]
    public void Nothing_is_written_into_a_directory_that_was_moved_or_wiped()
    {
        FollowsAnn(term: 5, log: [5], commit: 1);
        MachineApplies();

        DropsWithOneWarning("in its directory", () => Clem.Says(new SaveState(IsDirectoryAway: true)));

        Clem.Hears<ReadyToStop>();
        Machine.HearsNothing();
    }

    [Fact]
    public void A_snapshot_that_takes_too_long_is_named_and_the_stop_continues()
    {
        BeginsSnapshot();

        DropsWithOneWarning("takes longer than a stop may", () => ForBeats(60, () => { }));

        Clem.Hears<ReadyToStop>();
    }

    [Fact]
    public void So_is_a_snapshot_that_fails()
    {
        BeginsSnapshot();
        Machine.Says(new SnapshotNotWritten("the disk is full"));

        DropsWithOneWarning("the snapshot has failed", () => Wait(10));

        Clem.Hears<ReadyToStop>();
    }

    [Fact]
    public void The_store_is_not_saved_and_keeps_leading()
    {
        Features = new MachineFeatures(new KeyValueMachine());
        LeadsInHarmony(term: 5);

        Clem.Says(new SaveState());

        Clem.Hears<ReadyToStop>();
        Machine.HearsNothing();
        Assert.Equal(ServerRole.Leader, Role().Role);
    }

    private void BeginsSnapshot()
    {
        FollowsAnn(term: 5, log: [5], commit: 1);
        MachineApplies();
        Clem.Says(new SaveState());
        Machine.Hears<CaptureSnapshot>();
    }
}
