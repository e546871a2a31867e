using RaftAkka.Machine;
using RaftAkka.Snapshots;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.StateMachine;

/// <summary>The server's part in a backup: a snapshot that reaches as far as the confirmed read.</summary>
public sealed class BackupRequestsTests : ServerStory
{
    public BackupRequestsTests() =>
        Settings = Settings with { SnapshotEveryEntries = 4, SnapshotKeepEntries = 1, SnapshotsKept = 1 };

    [Fact]
    public void A_snapshot_is_taken_at_once_and_reported_when_durable()
    {
        FollowsAnn(term: 5, log: [5, 5, 5], commit: 3);
        MachineApplies();

        Cora.Says(RequestBackupSnapshot.Instance);
        Machine.Hears<CaptureSnapshot>();
        Cora.HearsNothing();

        Machine.Says(new SnapshotWritten(Snapshot(3, 5)));
        Assert.Equal(Id(3, 5), Cora.Hears<BackupSnapshot>().Snapshot.Last);
    }

    [Fact]
    public void An_up_to_date_snapshot_is_used_again()
    {
        FollowsAnn(term: 5, log: [5, 5, 5, 5], commit: 4);
        MachineApplies();
        Machine.Hears<CaptureSnapshot>();
        Machine.Says(new SnapshotWritten(Snapshot(4, 5)));

        Cora.Says(RequestBackupSnapshot.Instance);

        Assert.Equal(Id(4, 5), Cora.Hears<BackupSnapshot>().Snapshot.Last);
        Machine.HearsNothing();
    }

    // The snapshot may have been captured before the read was confirmed, and lack entries that the read saw.
    [Fact]
    public void A_snapshot_in_progress_is_used_only_if_it_has_all_applied_entries()
    {
        FollowsAnn(term: 5, log: [5, 5, 5, 5], commit: 4);
        MachineApplies();
        Machine.Hears<CaptureSnapshot>();
        Observer.HearsAll();
        Ann.Appends(term: 5, previous: Id(4, 5), Entries(5, 5), commit: 5);
        Disk.CatchesUp();
        MachineApplies();

        Cora.Says(RequestBackupSnapshot.Instance);
        Machine.HearsNothing();
        Machine.Says(new SnapshotWritten(Snapshot(4, 5)));
        Cora.HearsNothing();

        Machine.Hears<CaptureSnapshot>();
        Machine.Says(new SnapshotWritten(Snapshot(5, 5)));
        Assert.Equal(Id(5, 5), Cora.Hears<BackupSnapshot>().Snapshot.Last);
    }

    [Fact]
    public void Entries_that_are_being_applied_belong_to_the_backup()
    {
        FollowsAnn(term: 5, log: [5, 5, 5, 5], commit: 4);
        Machine.Hears<ApplyEntries>();

        Cora.Says(RequestBackupSnapshot.Instance);

        // The capture waits in the machine's mailbox behind the entries.
        Machine.Hears<CaptureSnapshot>();
    }

    [Fact]
    public void A_failed_snapshot_is_reported_with_its_reason()
    {
        FollowsAnn(term: 5, log: [5, 5, 5], commit: 3);
        MachineApplies();
        Cora.Says(RequestBackupSnapshot.Instance);
        Machine.Hears<CaptureSnapshot>();

        Machine.Says(new SnapshotNotWritten("there is no space"));

        Assert.Equal("there is no space", Cora.Hears<BackupSnapshotFailed>().Problem);
    }
}
