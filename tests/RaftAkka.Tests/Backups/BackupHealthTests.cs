using RaftAkka.Server.Archiving;
using static RaftAkka.Tests.Backups.SampleTarget;

namespace RaftAkka.Tests.Backups;

public sealed class BackupHealthTests : BackupStory
{
    [Fact]
    public void Without_backups_the_ages_count_from_the_start()
    {
        Pass(Seconds(7));
        ListTarget();

        Assert.Equal((Seconds(7), Seconds(7)), (Health.Age, Health.FullBackupAge));
    }

    [Fact]
    public void The_ages_are_those_of_the_last_piece_and_the_last_verified_backup()
    {
        Sample.Piece(0, 90);
        Sample.Full(40);
        Sample.Full(80, isVerified: false);
        ListTarget();

        Assert.Equal((Seconds(10), Seconds(60)), (Health.Age, Health.FullBackupAge));
    }

    [Fact]
    public void A_time_in_the_future_does_not_hide_that_backups_have_stopped()
    {
        Sample.Full(1);
        Sample.Piece(0, 5, second: 9000);
        Pass(Seconds(5));
        ListTarget();

        Pass(Seconds(40));
        ListTarget();

        Assert.Equal(Seconds(40), Health.Age);
    }

    [Theory]
    [InlineData(5, true)]
    [InlineData(6, false)]
    public void An_own_piece_is_restorable_only_without_a_gap(int after, bool isRestorable)
    {
        StoreRestorableLog(last: 5);
        ListTarget();

        Health.OnShipped(Sample.Piece(after, 9, second: 100), new LogIndex(after));

        Assert.Equal(new LogIndex(9), Health.StoredThrough);
        Assert.Equal(isRestorable, Health.IsLatestRestorable);
    }

    [Fact]
    public void Neither_an_older_listing_nor_the_end_of_shipping_takes_back_what_is_stored()
    {
        StoreRestorableLog(last: 5);
        var older = Sample.Catalogue;
        Health.OnShipped(Sample.Piece(5, 9, second: 100), after: new LogIndex(5));

        Health.OnListed(older, First.Founding, names: 3);
        Health.OnShippingEnded();

        Assert.Equal(new LogIndex(9), Health.StoredThrough);
        Assert.False(Health.IsWriter);
    }

    [Fact]
    public void The_backups_of_another_cluster_do_not_count()
    {
        Sample.History = Restored;
        StoreRestorableLog(last: 5);
        ListTarget();

        Assert.Null(Health.Reach);
        Assert.Equal(LogIndex.Zero, Health.StoredThrough);
    }

    [Fact]
    public void A_refusal_of_latest_is_reported_only_when_it_lasts()
    {
        StoreRestorableLog(last: 5);
        Sample.Piece(7, 9, second: 101);
        ListTarget();
        Assert.Null(Health.RefusalOfLatest);

        Pass(Settings.BackupLossMax);
        ListTarget();
        Assert.NotNull(Health.RefusalOfLatest);
    }

    [Fact]
    public void A_note_of_the_leader_advances_only_the_listed_history()
    {
        StoreRestorableLog(last: 5);
        ListTarget();
        var (piece, full) = (Sample.Piece(5, 9, second: 101), Sample.Full(9));

        Assert.False(Health.TryAdvanceTo(piece with { History = Restored }, full));
        Assert.True(Health.TryAdvanceTo(piece, full));
        Assert.Equal(new Reach(piece, full, IsLatest: true), Health.Reach);
    }

    [Fact]
    public void Jobs_fail_and_recover_independently()
    {
        Health.OnFailed(BackupJob.Log, "No space.");
        Health.OnFailed(BackupJob.Retention, "No access.");

        Health.Forget(BackupJob.Log);

        Assert.Equal(["In memory, deleting old backups fails, and is retried. No access."], Health.Failures);
    }
}
