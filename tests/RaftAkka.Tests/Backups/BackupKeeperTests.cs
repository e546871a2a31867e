using RaftAkka.Backups;
using RaftAkka.Server.Archiving;
using RaftAkka.Testing.Disks;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Tests.Backups.SampleTarget;

namespace RaftAkka.Tests.Backups;

public sealed class BackupKeeperTests : BackupStory
{
    private readonly FullBackupOrders _orders = new();
    private readonly Listener _fullBackups;
    private readonly Listener _shipper;

    public BackupKeeperTests()
    {
        (_fullBackups, _shipper) = (NewListener(), NewListener());
        Subject = Start(BackupKeeper.Props(Archiving, _fullBackups.Ref, _orders));
    }

    [Fact]
    public void A_follower_lists_the_target_but_takes_no_backup()
    {
        State = State with { Leads = null };
        Sample.Piece(0, 5);

        Pass(Archiving.PieceInterval);

        Assert.Equal(new LogIndex(5), Health.StoredThrough);
        _fullBackups.HearsNothing();
    }

    [Fact]
    public void A_failed_listing_is_reported_and_repeated_soon()
    {
        Target.Fails = (step, _) => step == TargetStep.List;
        Deliver(new HurryUp());
        Assert.NotNull(Health.FailureOf(BackupJob.Listing));

        Target.Fails = (_, _) => false;
        Pass(Settings.BackupLossMax);
        Assert.Empty(Health.Failures);
    }

    [Fact]
    public void The_first_piece_of_a_history_is_followed_by_one_full_backup()
    {
        BeginShipping(Sample.Piece(0, 5));
        Assert.Equal(First, _fullBackups.Hears<TakeFullBackup>().History);

        Pass(Health.ListingInterval);
        _fullBackups.HearsNothing();
    }

    [Fact]
    public void A_new_leader_continues_the_schedule_that_the_target_shows()
    {
        Sample.Full(1, second: 0);
        BeginShipping(Sample.Piece(0, 5));
        Pass(At(999) - Sys.Scheduler.Now);
        _fullBackups.HearsNothing();

        Pass(Health.ListingInterval);
        _fullBackups.Hears<TakeFullBackup>();
    }

    [Theory, InlineData(3, 0), InlineData(4, 1)]
    public void A_full_backup_is_due_if_the_latest_precedes_an_inherited_state(int needed, int taken)
    {
        State = State with { NeedsFullBackupOf = new LogIndex(needed) };
        Sample.Full(3, second: 0);

        BeginShipping(Sample.Piece(0, 5));

        Assert.Equal(taken, _fullBackups.HearsAll().OfType<TakeFullBackup>().Count());
    }

    [Fact]
    public void A_backup_with_a_time_in_the_future_does_not_put_off_the_next()
    {
        Sample.Full(5, second: 9000);

        BeginShipping(Sample.Piece(0, 5, second: 9000));

        _fullBackups.Hears<TakeFullBackup>();
    }

    [Fact]
    public void An_unverified_backup_is_read_once_and_replaced_after_a_pause_if_that_fails()
    {
        var unverified = Sample.Full(3, isVerified: false);
        BeginShipping(Sample.Piece(0, 5));
        Assert.Equal(unverified, _fullBackups.Hears<VerifyFullBackup>().Name);

        Deliver(new FullBackupEnded(Verified: null, "Unreadable."));
        _fullBackups.HearsNothing();

        Pass(2 * Archiving.PieceInterval);
        _fullBackups.Hears<TakeFullBackup>();
    }

    [Fact]
    public void An_order_gets_a_backup_before_it_is_due_and_learns_its_name()
    {
        BeginShipping(StoreRestorableLog(last: 5));
        _orders.Place(id: 1);
        Deliver(new FullBackupOrdered());
        _fullBackups.Hears<TakeFullBackup>();

        var full = Sample.Full(5, second: 100);
        Deliver(new FullBackupEnded(full, Failure: null));

        Assert.Equal((FullBackupStage.Verified, full.Path), _orders.Place(id: 1));
    }

    [Fact]
    public void An_order_learns_why_its_backup_has_failed()
    {
        _orders.Place(id: 1);
        BeginShipping(Sample.Piece(0, 5));

        Deliver(new FullBackupEnded(Verified: null, "No space."));

        Assert.Equal((FullBackupStage.Failed, "No space."), _orders.Place(id: 1));
    }

    [Fact]
    public void The_shipper_chooses_again_when_another_history_follows_its_own()
    {
        var own = Sample.Piece(0, 5);
        Sample.History = Restored;
        Sample.Piece(5, 6);

        BeginShipping(own);

        _shipper.Hears<ChooseAgain>();
        _fullBackups.HearsNothing();
    }

    [Fact]
    public void A_writer_prunes_the_target()
    {
        var covered = Sample.Piece(0, 2);
        BeginShipping(StoreRestorableLog(last: 5));

        Pass(Health.ListingInterval);

        Assert.DoesNotContain(covered.Path, Target.Names);
    }

    [Fact]
    public void A_leader_warns_when_restorable_objects_have_vanished()
    {
        var piece = StoreRestorableLog(last: 5);
        BeginShipping(piece);

        Target.Delete(piece.Path, default);
        Pass(Health.ListingInterval);

        Assert.Contains("objects are now missing", Assert.Single(Warnings));
    }

    [Theory, InlineData("nothing"), InlineData("full backup"), InlineData("log")]
    public void After_each_full_backup_the_leader_reads_an_older_one_and_names_its_damage(string damaged)
    {
        var (older, piece) = (Sample.Full(1), Sample.Piece(0, 5, second: 100));
        BeginShipping(piece);
        var path = damaged == "log" ? piece.Path : older.Path;
        if (damaged != "nothing") Target[path] = [.. Target[path][..^1], (byte)~Target[path][^1]];

        Deliver(new FullBackupEnded(Sample.Full(5, second: 100), Failure: null));
        Pass(Seconds(1));

        Assert.Equal(damaged == "nothing" ? 0 : 1, Warnings.Count);
        Assert.All(Warnings, warning => Assert.Matches($"is damaged.*{path}", warning));
        Assert.Contains(path, Target.Names);
    }

    private void BeginShipping(PieceName first)
    {
        Deliver(new ShippingBegun(new Term(1), First));
        Deliver(new Shipped(first));
    }

    // Even an immediate listing goes through the scheduler.
    private void Deliver(object message)
    {
        _shipper.Says(message);
        Pass(TimeSpan.Zero);
    }
}
