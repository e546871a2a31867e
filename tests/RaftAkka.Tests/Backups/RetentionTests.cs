using RaftAkka.Backups;
using RaftAkka.Server.Archiving;
using RaftAkka.Settings;
using static RaftAkka.Tests.Backups.SampleTarget;

namespace RaftAkka.Tests.Backups;

public sealed class RetentionTests
{
    private readonly SampleTarget _sample = new();

    [Fact]
    public void The_oldest_wanted_moment_keeps_its_full_backup_and_its_log()
    {
        var (old, _, _) = (_sample.Full(2), _sample.Full(5), _sample.Full(9));
        var (early, _, _) = (_sample.Piece(1, 4), _sample.Piece(4, 6), _sample.Piece(6, 10));

        Assert.Equal([old.Verified, old, early], ExpiredBefore(8));
    }

    [Fact]
    public void The_last_verified_backup_stays_however_old_it_is()
    {
        _sample.Full(2);
        _sample.Full(5, isVerified: false);
        _sample.Piece(1, 6);
        _sample.History = Restored;
        _sample.Piece(4, 5, second: 30);

        Assert.Empty(ExpiredBefore(1000));
    }

    [Fact]
    public void An_earlier_history_expires_with_its_last_moment()
    {
        var (full, piece) = (_sample.Full(2), _sample.Piece(1, 9));
        _sample.History = Restored;
        _sample.Full(4, second: 30);
        _sample.Piece(4, 5, second: 30);

        Assert.Empty(ExpiredBefore(9));
        Assert.Equal([full.Verified, full, piece], ExpiredBefore(10));
    }

    [Fact]
    public void The_entries_before_an_idle_time_do_not_outlive_their_full_backup()
    {
        var (old, _) = (_sample.Full(2), _sample.Full(4, second: 50));
        var (entries, _) = (_sample.Piece(1, 4), _sample.Piece(4, 4, second: 70));

        Assert.Equal([old.Verified, old, entries], ExpiredBefore(60));
    }

    [Theory, InlineData(45, 15), InlineData(1000, 20)]
    public void Time_without_full_backups_does_not_count(int now, int start)
    {
        foreach (var second in (int[])[10, 20, 30, 40]) _sample.Full(second);
        var settings = new RaftNodeSettings
        {
            Cluster = default,
            Server = default,
            Members = [],
            DataDirectory = "",
            BackupInterval = TimeSpan.FromSeconds(10),
            BackupRetention = TimeSpan.FromSeconds(30),
        };

        Assert.Equal(At(start), Retention.Start(_sample.Catalogue, At(now), settings));
    }

    [Fact]
    public void A_piece_is_covered_only_by_one_with_its_entries_and_its_time()
    {
        BackupName[] covered = [_sample.Piece(1, 3), _sample.Piece(3, 4), _sample.Piece(5, 5, second: 20)];
        _sample.Piece(1, 5);
        _sample.Piece(5, 5, second: 30);

        Assert.Equal(covered, Retention.Covered(_sample.Catalogue));
    }

    private BackupName[] ExpiredBefore(int second) => [.. Retention.Expired(_sample.Catalogue, At(second))];
}
