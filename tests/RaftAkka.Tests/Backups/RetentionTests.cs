using RaftAkka.Backups;
using RaftAkka.Server.Archiving;
using RaftAkka.Settings;
using static RaftAkka.Tests.Backups.SampleTarget;

namespace RaftAkka.Tests.Backups;

public sealed class RetentionTests
{
    private const int Month = 30 * 86_400;

    private static readonly RaftNodeSettings Settings = new()
    {
        Cluster = default,
        Server = default,
        Members = [],
        DataDirectory = "",
        BackupInterval = TimeSpan.FromSeconds(10),
        BackupRetention = TimeSpan.FromSeconds(100),
    };

    private readonly SampleTarget _sample = new();

    [Fact]
    public void The_oldest_wanted_moment_keeps_its_full_backup_and_its_log()
    {
        var (old, _, _) = (_sample.Full(2), _sample.Full(5), _sample.Full(9));
        var (early, _, _) = (_sample.Piece(1, 4), _sample.Piece(4, 6), _sample.Piece(6, 10));

        Assert.Equal([old.Verified, old, early], Expired(retention: 2));
    }

    [Fact]
    public void The_last_verified_backup_stays_however_old_it_is()
    {
        _sample.Full(2);
        _sample.Full(5, isVerified: false);
        _sample.Piece(1, 6);
        _sample.History = Restored;
        _sample.Piece(4, 5, second: 30);

        Assert.Empty(Expired(retention: 0));
    }

    [Fact]
    public void An_earlier_history_expires_when_its_successor_has_run_for_the_retention()
    {
        var (full, piece) = (_sample.Full(2), _sample.Piece(1, 9));
        _sample.History = Restored;
        _sample.Full(4, second: 30);
        _sample.Piece(4, 5, second: 40);

        Assert.Empty(Expired(retention: 11));
        Assert.Equal([full.Verified, full, piece], Expired(retention: 10));
    }

    [Fact]
    public void Old_backups_that_are_copied_back_do_not_expire_a_newer_history_with_a_lower_number()
    {
        var settings = Settings with { BackupInterval = TimeSpan.FromDays(1) };
        var (full, piece) = (_sample.Full(500), _sample.Piece(500, 510));
        var note = new ClockStep(SampleTarget.Group, First, full.Last, At(505), At(501));
        _sample.Target[note.Path] = [];
        _sample.History = First with { Number = 2 };
        _sample.Full(2);
        _sample.Piece(2, 9);

        Assert.Empty(Retention.Expired(_sample.Catalogue, settings, At(520)));
        Assert.Empty(Retention.Expired(_sample.Catalogue, settings, At(Month)));

        _sample.Piece(9, 600);
        Assert.Empty(Retention.Expired(_sample.Catalogue, settings, At(609)));
        Assert.Equal(
            [full.Verified, full, piece, note], Retention.Expired(_sample.Catalogue, settings, At(610)));
    }

    [Fact]
    public void The_entries_before_an_idle_time_do_not_outlive_their_full_backup()
    {
        var (old, _) = (_sample.Full(2), _sample.Full(4, second: 50));
        var (entries, _) = (_sample.Piece(1, 4), _sample.Piece(4, 4, second: 70));

        Assert.Equal([old.Verified, old, entries], Expired(retention: 10));
    }

    [Theory, InlineData(0, Month), InlineData(-Month, 60)]
    public void No_clock_leaves_fewer_verified_backups_than_the_schedule_keeps(int offset, int now)
    {
        _sample.Leads(0, 60, offset);
        var fulls = Enumerable.Range(1, 5).Select(count => _sample.Full(10 * count)).ToList();
        _sample.Full(55, isVerified: false);

        var settings = Settings with { BackupRetention = 3 * Settings.BackupInterval };
        var expired = Retention.Expired(_sample.Catalogue, settings, At(now));

        Assert.Equal([fulls[0]], expired.OfType<FullBackupName>());
    }

    [Fact]
    public void A_step_outlives_the_pieces_that_showed_it_and_expires_with_the_log_before_it()
    {
        _sample.Leads(0, 20);
        _sample.Full(1);
        _sample.Leads(20, 30, offset: -15);
        _sample.Piece(0, 30);
        var (step, clock) = (Assert.Single(_sample.Catalogue.Timeline.Steps), new StoppedClock(At(30)));
        var health = new BackupHealth(Settings, "memory", clock);
        var pruner = new Pruner(new(Settings, _sample.Target, health, null!, null!, default));

        pruner.Prune(_sample.Catalogue, clock);
        pruner.Prune(_sample.Catalogue, clock);

        Assert.Single(_sample.Catalogue.Head!.Pieces);
        Assert.Equal([step], _sample.Catalogue.Timeline.Steps);
        Assert.DoesNotContain(step, Expired(retention: 0));
        _sample.Full(25);
        Assert.Equal(step, Expired(retention: 0)[^1]);
    }

    [Fact]
    public void A_piece_is_covered_only_by_one_with_its_entries_and_its_time()
    {
        BackupName[] covered = [_sample.Piece(1, 3), _sample.Piece(3, 4), _sample.Piece(5, 5, second: 20)];
        _sample.Piece(1, 5);
        _sample.Piece(5, 5, second: 30);

        Assert.Equal(covered, Retention.Covered(_sample.Catalogue));
    }

    // At the time of the last piece, and with an interval that asks for no further full backups.
    private BackupName[] Expired(int retention)
    {
        var (catalogue, span) = (_sample.Catalogue, TimeSpan.FromSeconds(retention));
        var settings = Settings with { BackupRetention = span, BackupInterval = TimeSpan.FromDays(1) };
        return [.. Retention.Expired(catalogue, settings, catalogue.Head!.LastPiece!.Time)];
    }
}
