using RaftAkka.Backups;
using RaftAkka.Settings;
using RaftAkka.Targets;
using RaftAkka.Testing.Disks;
using static RaftAkka.Tests.Backups.SampleTarget;

namespace RaftAkka.Tests.Backups;

/// <summary>Each position restores, and each refusal names some that do.</summary>
public sealed class PositionTests
{
    private const string History = "raft/000001-0000000700000001-1";

    private readonly SampleTarget _sample = new();
    private readonly FullBackupName[] _fulls;
    private readonly PieceName[] _pieces;

    public PositionTests()
    {
        _sample.Commit(0, 12);
        _fulls = [_sample.Full(2), _sample.Full(6)];
        _pieces = [_sample.Piece(0, 4), _sample.Piece(4, 8), _sample.Piece(8, 12, second: 11)];
    }

    [Fact]
    public void Each_position_restores_also_the_last_which_no_time_reaches()
    {
        Assert.All(Enumerable.Range(2, 11), index => Assert.Equal(index, EndOf($"{History}@{index}")));
        Assert.Equal(12, EndOf(History));
    }

    [Fact]
    public void The_numbers_of_a_position_may_have_leading_zeros_as_in_a_file_name_or_lack_them()
    {
        Assert.Equal(5, EndOf($"{History}@0000000000000000005"));
        Assert.Equal(5, EndOf("raft/1-0000000700000001-0000000001@05"));
        Assert.Null(BackupName.Parse(_fulls[0].Path.Replace("/000001-", "/1-", StringComparison.Ordinal)));
    }

    [Fact]
    public void A_position_may_keep_the_full_stop_of_its_sentence_but_no_ellipsis()
    {
        Assert.Equal((5, 12), (EndOf($"{History}@5."), EndOf($"{History}. ")));
        Assert.Null(RestoreTimes.GoalOf($"{History}@5..."));
    }

    [Theory]
    [InlineData(History + "@"), InlineData(History + "@-1"), InlineData(History + "/5"), InlineData("raft@5")]
    [InlineData(History + "@5,"), InlineData(History + "@5," + History + "@6"), InlineData("5")]
    [InlineData(History + "@99999999999999999999"), InlineData(History + "@5,latest"), InlineData("")]
    public void A_text_that_is_almost_a_position_is_invalid(string text) =>
        Assert.Null(RestoreTimes.GoalOf(text));

    [Theory]
    [InlineData(History + "@1", 2), InlineData(History + "@13", 12)]
    [InlineData("raft/000007-0000000700000001-1@5", 12), InlineData("other/000001-0000000700000001-1@5", 12)]
    [InlineData("2029-01-01T00:00Z", 2), InlineData("2031-01-01T00:00Z", 12)]
    public void A_goal_beyond_the_backups_names_the_nearest_position(string goal, int nearest) =>
        Assert.Equal([nearest], WaysOutOf(goal));

    [Theory, InlineData("latest"), InlineData(History + "@5")]
    public void A_gap_leaves_the_log_before_it_and_the_full_backup_within_it(string goal)
    {
        _sample.Target.Delete(_pieces[1].Path, default);

        Assert.Equal([4, 6], WaysOutOf(goal));
    }

    [Fact]
    public void A_history_that_was_restored_keeps_its_end()
    {
        _sample.Target[_pieces[^1].RestoredMark] = [];

        Assert.Equal([12], WaysOutOf("latest"));
    }

    [Fact]
    public void A_position_chooses_between_unrelated_clusters()
    {
        _sample.History = First with { Founding = new FoundingId(0x9_0000_0001) };
        WriteHistory(after: 20, last: 25);

        Assert.Equal([12, 25], WaysOutOf("latest"));
    }

    [Fact]
    public void A_damaged_piece_leaves_the_log_before_it_and_the_next_full_backup()
    {
        _sample.Target[_pieces[1].Path][^9] ^= 1;

        Assert.Equal([4, 6], WaysOutOf($"{History}@5"));
        Assert.Equal([6], WaysOutOf("latest"));
    }

    [Fact]
    public void A_damaged_first_full_backup_leaves_the_next()
    {
        _sample.Target[_fulls[0].Path] = [];

        Assert.Equal([6], WaysOutOf($"{History}@5"));
    }

    [Theory, InlineData("/full-"), InlineData("/log-")]
    public void A_time_that_expires_during_its_restore_names_a_position_that_is_left(string reading)
    {
        var sample = new SampleTarget();
        BackupName[] expiring = [sample.Full(1), sample.Full(10), sample.Piece(0, 10), sample.Piece(10, 20)];
        sample.Full(20);
        sample.Piece(20, 30);
        sample.Target.Fails = (step, path) =>
        {
            if (step == TargetStep.Open && path.Contains(reading, StringComparison.Ordinal))
                foreach (var name in expiring) sample.Target.Delete(name.Path, default);
            return false;
        };

        var refusal = Assert.Throws<UnusableBackupException>(() => sample.Restore(At(5)));

        Assert.Equal([20], sample.FollowAdvice(refusal.Message));
    }

    [Fact]
    public void A_target_that_goes_away_during_a_restore_leaves_the_position_that_was_reached()
    {
        var sample = new SampleTarget();
        sample.Full(1);
        sample.Piece(0, 10);
        var last = sample.Piece(10, 20);
        var isAway = false;
        sample.Target.Fails = (step, path) => isAway |= step == TargetStep.Open && path == last.Path;

        var failure = Assert.Throws<BackupTargetException>(() => sample.Restore(At(15)));

        sample.Target.Fails = (_, _) => false;
        Assert.Equal([10], sample.FollowAdvice(failure.Message));
    }

    [Fact]
    public void An_earlier_full_backup_stands_in_for_an_unreadable_one()
    {
        MakeUnreadable(_fulls[1]);

        var restored = _sample.Restore(new RestoreGoal.Latest());

        Assert.Equal((_fulls[0], 12), (restored.Plan.Full, restored.Last.Index.Value));
        Assert.Contains("could not be read, and may be sound", Assert.Single(restored.Skipped));
    }

    [Fact]
    public void A_failed_read_is_neither_damage_nor_the_end_of_the_log()
    {
        MakeUnreadable(_pieces[2]);
        var failure = Assert.Throws<BackupTargetException>(() => EndOf("latest"));
        Assert.Equal([8], _sample.FollowAdvice(failure.Message));
        Assert.True(_sample.Target.Has(_pieces[2].Path, default));

        MakeUnreadable(_fulls);
        Assert.DoesNotContain("damaged", Assert.Throws<BackupTargetException>(() => EndOf("latest")).Message);
    }

    [Theory, InlineData(false), InlineData(true)]
    public void Old_objects_with_a_higher_number_are_not_the_latest(bool areOfPredecessor)
    {
        _sample.Piece(12, 30);
        _sample.History = areOfPredecessor ? Restored : First with { Number = 2 };
        WriteHistory(after: 1, last: 2);

        Assert.Equal([2, 30], WaysOutOf("latest"));
        Assert.Equal(20, _sample.Restore(At(20)).Last.Index.Value);
    }

    [Fact]
    public void The_mark_of_a_restore_does_not_make_old_objects_the_latest()
    {
        _sample.Target[_pieces[^1].RestoredMark] = [];
        _sample.History = Restored;
        WriteHistory(after: 1, last: 2);

        Assert.Equal([2, 12], WaysOutOf("latest"));
    }

    [Fact]
    public void A_forced_recovery_is_the_latest_although_its_log_is_shorter()
    {
        (_sample.History, _sample.Tokens) = (First with { Number = 2 }, new TokenOffset(1000));
        WriteHistory(after: 3, last: 5);

        Assert.Equal(5, EndOf("latest"));
    }

    [Fact]
    public void The_longer_log_from_before_a_forced_recovery_is_not_the_latest()
    {
        _sample.Tokens = new TokenOffset(1000);
        _sample.Piece(12, 13, second: 100);
        (_sample.History, _sample.Tokens) = (First with { Number = 2 }, TokenOffset.None);
        WriteHistory(after: 3, last: 20);

        Assert.Equal([20, 13], WaysOutOf("latest"));
    }

    private void WriteHistory(int after, int last)
    {
        _sample.Piece(after, last);
        _sample.Full(after);
    }

    private void MakeUnreadable(params BackupName[] names) => _sample.Target.Fails =
        (step, path) => step == TargetStep.Open && names.Any(name => name.Path == path);

    private long EndOf(string goal) => _sample.Restore(RestoreTimes.GoalOf(goal)!).Last.Index.Value;

    private long[] WaysOutOf(string goal) =>
        _sample.FollowAdvice(Assert.Throws<UnusableBackupException>(() => EndOf(goal)).Message);
}
