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
    public void The_entries_before_an_idle_time_do_not_outlive_their_full_backup()
    {
        var (old, _) = (_sample.Full(2), _sample.Full(4, second: 50));
        var (entries, _) = (_sample.Piece(1, 4), _sample.Piece(4, 4, second: 70));

        Assert.Equal([old.Verified, old, entries], Expired(retention: 10));
    }

    [Theory, InlineData(-Month), InlineData(Month), InlineData(-600), InlineData(600)]
    public void A_wrong_clock_makes_nothing_expire_while_it_leads_or_afterwards(int offset)
    {
        _sample.Leads(0, 50);
        _sample.Full(10);
        _sample.Leads(50, 60, offset);
        _sample.Full(52);
        Assert.Empty(Expired(retention: 30).OfType<FullBackupName>());

        _sample.Leads(60, 70);
        _sample.Full(62);
        Assert.Empty(Expired(retention: 30).OfType<FullBackupName>());
    }

    [Fact]
    public void The_full_backup_of_a_wrong_clock_never_becomes_the_first()
    {
        _sample.Leads(0, 20);
        var first = _sample.Full(1);
        _sample.Leads(20, 30, -Month);
        var misdated = _sample.Full(22);
        _sample.Leads(30, 70);
        Assert.DoesNotContain(first, Expired(retention: 10));

        _sample.Full(40);
        Assert.Equal([first, misdated], Expired(retention: 10).OfType<FullBackupName>());
    }

    [Fact]
    public void The_last_sound_piece_before_a_slow_clock_stays_to_contradict_it()
    {
        _sample.Leads(0, 20);
        _sample.Full(20);
        _sample.Leads(20, 30, -Month);
        _sample.Leads(30, 70);

        foreach (var name in Expired(retention: 10)) _sample.Target.Delete(name.Path, default);

        Assert.Single(_sample.Catalogue.Clocks.Doubts);
    }

    [Fact]
    public void Backups_expire_although_nothing_is_written_after_a_wrong_clock()
    {
        _sample.Leads(0, 20);
        var first = _sample.Full(1);
        _sample.Leads(20, 30, -Month);
        _sample.Leads(30, 31);
        var (second, _) = (_sample.Full(31, second: 50), _sample.Full(31, second: 80));
        _sample.Piece(31, 31, second: 100);

        Assert.Equal([first, second], Expired(retention: 10).OfType<FullBackupName>());
    }

    [Fact]
    public void A_jump_of_the_leaders_clock_does_not_count_and_waiting_for_a_full_target_does()
    {
        var clock = new RetentionClock(Settings);
        double RetentionAt(int second, int ahead, int piece)
        {
            _sample.Piece(0, piece);
            return clock.RetentionAt(_sample.Catalogue, At(second + ahead), TimeSpan.FromSeconds(second))
                .TotalSeconds;
        }

        Assert.Equal(100, RetentionAt(1, ahead: 0, piece: 1));
        Assert.Equal(700, RetentionAt(2, ahead: 600, piece: 2));
        Assert.Equal(100, RetentionAt(103, ahead: 600, piece: 3));
        Assert.Equal(95, RetentionAt(108, ahead: 600, piece: 3));
        Assert.Equal(80, RetentionAt(1000, ahead: 600, piece: 3));
    }

    [Fact]
    public void An_idle_leader_does_not_seem_to_wait_after_its_clock_was_ahead()
    {
        var clock = new RetentionClock(Settings);
        _sample.Piece(0, 1);
        _sample.Piece(1, 1, second: Month);
        clock.RetentionAt(_sample.Catalogue, At(10), TimeSpan.FromSeconds(10));

        _sample.Piece(1, 1, second: 50);

        Assert.Equal(
            Settings.BackupRetention, clock.RetentionAt(_sample.Catalogue, At(50), TimeSpan.FromSeconds(50)));
    }

    [Fact]
    public void A_piece_is_covered_only_by_one_with_its_entries_and_its_time()
    {
        BackupName[] covered = [_sample.Piece(1, 3), _sample.Piece(3, 4), _sample.Piece(5, 5, second: 20)];
        _sample.Piece(1, 5);
        _sample.Piece(5, 5, second: 30);

        Assert.Equal(covered, Retention.Covered(_sample.Catalogue));
    }

    private BackupName[] Expired(int retention) =>
        [.. Retention.Expired(_sample.Catalogue, TimeSpan.FromSeconds(retention))];
}
