using RaftAkka.Backups;
using RaftAkka.Machine;
using RaftAkka.Server.Archiving;
using RaftAkka.Server.Messages;
using RaftAkka.Snapshots;
using RaftAkka.Testing.Disks;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Tests.Backups.SampleTarget;

namespace RaftAkka.Tests.Backups;

public sealed class FullBackupsTests : BackupStory
{
    private static readonly FullBackupEnded GivenUp = new(Verified: null, Failure: null);

    private readonly StoredSample _stored = StoredSample.Of(Id(5), stateBytes: 100);
    private readonly SnapshotLoan _loan = new(waitMax: TimeSpan.Zero, stopping: default);
    private readonly Listener _server;
    private readonly Listener _keeper;
    private readonly Listener _shipper;

    public FullBackupsTests()
    {
        (_server, _keeper, _shipper) = (NewListener(), NewListener(), NewListener());
        Subject = Start(FullBackups.Props(Archiving with { Server = _server.Ref }, _stored.Store, _loan));
        _shipper.Says(new ShippingBegun(new Term(1), First));
    }

    [Fact]
    public void A_backup_is_verified_and_gets_the_time_of_the_piece_that_reaches_it()
    {
        BeginBackup();
        _shipper.Hears<ShipNow>();

        Ship(last: 5, second: 102);

        var name = new FullBackupName(Group, First, Id(5), At(102));
        Assert.Equal(new FullBackupEnded(name, Failure: null), RunToEnd());
        Assert.Equal(_stored.Bytes, Target[name.Path]);
        Assert.Contains(name.Verified.Path, Target.Names);
    }

    [Theory]
    [InlineData(4, 100)]
    [InlineData(5, 99)]
    public void A_backup_fails_if_no_piece_reaches_its_entry_and_its_time(int last, int second)
    {
        BeginBackup();
        Ship(last, second);
        _server.HearsNothing();

        Pass(Health.ListingInterval);

        Assert.Contains("has not reached its snapshot in time", RunToEnd().Failure);
        Assert.False(_loan.RecallBefore(new LogIndex(6), now: TimeSpan.Zero));
    }

    [Fact]
    public void A_refused_read_fails_the_backup_with_the_facts()
    {
        _keeper.Says(new TakeFullBackup(First));

        _server.Says(new ProposalRefused(0, RefusalReason.NotLeader, ClusterView.Empty, "No majority"));

        Assert.Contains("No majority", RunToEnd().Failure);
        Assert.Contains("No majority", Assert.Single(Health.Failures));
    }

    [Fact]
    public void A_server_that_no_longer_leads_gives_up_without_a_failure()
    {
        _keeper.Says(new TakeFullBackup(First));

        _server.Says(new ProposalRefused(0, RefusalReason.NotLeader, ClusterView.Empty, Facts: ""));

        Assert.Equal(GivenUp, RunToEnd());
    }

    [Fact]
    public void A_backup_fails_without_a_snapshot()
    {
        AskForSnapshot();

        _server.Says(new BackupSnapshotFailed("the disk is full"));

        Assert.Contains("has no snapshot: the disk is full", RunToEnd().Failure);
    }

    [Fact]
    public void A_backup_awaits_its_snapshot_before_it_gives_up()
    {
        AskForSnapshot();
        _shipper.Says(new ShippingEnded());
        _keeper.HearsNothing();

        _server.Says(new BackupSnapshot(_stored.Snapshot));

        Assert.Equal(GivenUp, RunToEnd());
    }

    [Fact]
    public void A_backup_that_waits_for_the_log_ends_with_the_shipping()
    {
        BeginBackup();

        _shipper.Says(new ShippingEnded());

        Assert.Equal(GivenUp, RunToEnd());
    }

    [Fact]
    public void An_upload_outlasts_the_shipping()
    {
        BeginBackup();
        Ship();

        _shipper.Says(new ShippingEnded());

        Assert.NotNull(RunToEnd().Verified);
    }

    [Fact]
    public void A_purge_ends_an_upload_without_a_failure()
    {
        BeginBackup();
        Ship();

        Assert.True(_loan.RecallBefore(new LogIndex(6), now: TimeSpan.Zero));

        Assert.Equal(GivenUp, RunToEnd());
    }

    [Fact]
    public void A_failure_of_the_target_is_reported_until_a_backup_succeeds()
    {
        Target.Fails = (step, _) => step == TargetStep.Commit;
        BeginBackup();
        Ship();
        Assert.Equal(RunToEnd().Failure, Assert.Single(Health.Failures));

        Target.Fails = (_, _) => false;
        BeginBackup();
        Ship();
        Assert.NotNull(RunToEnd().Verified);
        Assert.Empty(Health.Failures);
    }

    [Fact]
    public void The_server_learns_of_a_damaged_snapshot()
    {
        _stored.Disk.Damage(_stored.FileName, ^50);
        BeginBackup();

        Ship();

        Assert.Equal(_stored.Snapshot, _server.Hears<SnapshotNotSent>().Snapshot);
        Assert.NotNull(RunToEnd().Failure);
    }

    [Fact]
    public void An_earlier_upload_is_verified_without_a_snapshot()
    {
        var name = Sample.Full(3, isVerified: false);

        _keeper.Says(new VerifyFullBackup(name));

        Assert.Equal(name, RunToEnd().Verified);
        Assert.Contains(name.Verified.Path, Target.Names);
    }

    private void AskForSnapshot()
    {
        _keeper.Says(new TakeFullBackup(First));
        Assert.Equal(ValidatedQueries.Barrier, Assert.Single(_server.HearsAll()));
        _server.Says(new QueriesAnswered(Batch: 0, Results: []));
        _server.Hears<RequestBackupSnapshot>();
    }

    private void BeginBackup()
    {
        AskForSnapshot();
        _server.Says(new BackupSnapshot(_stored.Snapshot));
    }

    private void Ship(int last = 5, int second = 100) =>
        _shipper.Says(new Shipped(Sample.Piece(0, last, second)));

    private FullBackupEnded RunToEnd()
    {
        while (_server.HearsAll() is [AskCommitState]) _server.Says(State);
        return _keeper.Hears<FullBackupEnded>();
    }
}
