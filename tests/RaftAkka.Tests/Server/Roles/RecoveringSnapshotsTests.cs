using RaftAkka.Log;
using RaftAkka.Machine;
using RaftAkka.Testing;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.Roles;

/// <summary>Starts from a snapshot and a log, in every state that a crash can leave.</summary>
public sealed class RecoveringSnapshotsTests : ServerStory
{
    // Opening deletes incomplete snapshots, and those may be the last trace of a lost log.
    [Fact]
    public void A_server_opens_its_snapshots_only_after_its_log()
    {
        Starts();
        Snapshots.HearsNothing();

        Opens(term: 2, @base: Id(3, 2), []);
        Assert.Equal(ServerRole.Recovering, Role().Role);
        Machine.HearsNothing();

        OpensSnapshots(Snapshot(3, 2));
        Assert.Equal(ServerRole.Follower, Role().Role);
    }

    [Fact]
    public void The_machine_gets_the_snapshot_and_then_the_entries_after_it()
    {
        Starts();
        Opens(term: 2, @base: Id(2, 1), [1, 2, 2]);
        OpensSnapshots(Snapshot(3, 1));

        Assert.Equal(Id(3, 1), Machine.Hears<RestoreSnapshot>().Snapshot.Last);
        Assert.Equal((At(5), At(3), At(0)), Indexes());   // Nothing counts as applied until the machine reports it.
        Machine.Says(new SnapshotRestored(At(3)));
        Assert.Equal((At(5), At(3), At(3)), Indexes());

        Ann.Beats(term: 2, Id(5, 2), commit: 5);
        Assert.Equal([Id(4, 2), Id(5, 2)], MachineApplies().Entries.Ids());
        Disk.Hears<OpenLog>();
        Disk.HearsNothing();
    }

    [Fact]
    public void A_start_completes_an_installation_that_a_crash_interrupted()
    {
        Starts();
        Disk.Hears<OpenLog>();
        Disk.Says(Disk.Opened(term: 6, vote: null, Entries(1, 1, 1, 2), cached: 3));
        OpensSnapshots(Snapshot(9, 5));

        Assert.Equal(Id(9, 5), Disk.Compacts().Base);
        Assert.Equal((At(9), At(9), At(0)), Indexes());
        Assert.Equal(At(10), Status().FirstIndex);
    }

    [Fact]
    public void Entries_that_conflict_with_the_snapshot_are_dropped_even_from_a_longer_log()
    {
        Starts();
        Disk.Hears<OpenLog>();
        Disk.Says(Disk.Opened(term: 6, vote: null, Entries(1, 1, 2, 2, 2, 2), cached: 5));
        OpensSnapshots(Snapshot(3, 5));

        Assert.Equal(Id(3, 5), Disk.Compacts().Base);
        Assert.Equal((At(3), At(3), At(0)), Indexes());

        Ann.Appends(term: 6, previous: Id(3, 5), Entries(4, 6), commit: 4);
        Assert.Equal([Id(4, 6)], Disk.Takes().Entries.Ids());
    }

    [Fact]
    public void The_term_of_a_snapshot_is_adopted_if_the_log_has_an_older_one()
    {
        Starts();
        Disk.Hears<OpenLog>();
        Disk.Says(Disk.Opened(term: 4, vote: Ann.Id, Entries(1, 1), cached: 1));
        OpensSnapshots(Snapshot(9, 5));

        Assert.Equal(new HardState(new Term(5), null), Disk.Takes().HardState);
        Assert.Equal((ServerRole.Follower, 5), Role());
    }

    [Fact]
    public void A_compacted_log_without_a_matching_snapshot_is_refused()
    {
        Settings = Settings with { Heals = false };
        Starts();
        Opens(term: 2, @base: Id(5, 2), [2]);
        OpensSnapshots(Snapshot(3, 1));

        StoppedBecause("the log starts after entry 5@2", "the newest valid snapshot is the snapshot of 3@1", "under a new server id");
    }

    [Fact]
    public void A_compacted_log_without_any_snapshot_is_refused()
    {
        Settings = Settings with { Heals = false };
        Starts();
        Opens(term: 2, @base: Id(5, 2), [2]);
        OpensSnapshots(newest: null);

        StoppedBecause("the log starts after entry 5@2", "there is no valid snapshot");
    }

    [Fact]
    public void During_a_slow_restore_a_server_votes_and_appends_entries()
    {
        Starts();
        Opens(term: 2, @base: Id(3, 2), []);
        OpensSnapshots(Snapshot(3, 2));
        Observer.HearsAll();
        Disk.HearsAll();

        Ann.Appends(term: 2, previous: Id(3, 2), Entries(4, 2), commit: 4);
        Disk.CatchesUp();

        Assert.Equal(At(4), Ann.Hears<AppendAccepted>().Matched);
        Assert.Equal((At(4), At(4), At(0)), Indexes());
    }

    private void Opens(int term, EntryId @base, int[] log) => Disk.Says(
        Disk.Opened(term, vote: null, Entries((int)@base.Index.Value + 1, log), cached: 100, @base));
}
