using RaftAkka.Backups;
using static RaftAkka.Tests.Backups.SampleTarget;

namespace RaftAkka.Tests.Backups;

/// <summary>What a time means where the log's times go back. No step here has a note, as in 0.5.0.</summary>
public sealed class WrongClockTests
{
    private const int Month = 30 * 86_400;

    private readonly SampleTarget _sample = new();

    public WrongClockTests()
    {
        _sample.Leads(0, 40);
        _sample.Full(1);
    }

    [Fact]
    public void Without_a_step_of_more_than_two_seconds_a_time_ends_before_the_first_later_write()
    {
        _sample.Leads(40, 50, offset: -3);

        var restored = _sample.Restore(At(39));

        Assert.Equal(39, restored.Last.Index.Value);
        Assert.Empty(restored.Warnings);
    }

    [Theory, InlineData(-15, 30, 45), InlineData(-15, 40, 55), InlineData(-Month, 5, 90)]
    public void A_time_that_the_log_has_twice_is_refused_with_both_positions(int offset, int time, int again)
    {
        _sample.Leads(40, 90, offset);

        Assert.Equal([time, again], _sample.FollowAdvice(Refusal(time)));
        Assert.Contains("the earliest comes first", Refusal(time));
    }

    [Theory, InlineData(20, 20, 4, 51), InlineData(28, 28, 12, 59), InlineData(60, 75, 59, 90)]
    public void Any_other_time_restores_and_warns_with_the_positions_that_far_before_and_after(
        int time, int end, int before, int after)
    {
        _sample.Leads(40, 90, offset: -15);

        var restored = _sample.Restore(At(time));

        Assert.Equal(end, restored.Last.Index.Value);
        Assert.Contains("went back by 14 s", Assert.Single(restored.Warnings));
        Assert.Equal([before, after], _sample.FollowAdvice(restored.Warnings[0]));
    }

    [Fact]
    public void The_return_to_a_right_clock_takes_no_time_away()
    {
        _sample.Leads(40, 90, offset: -15);
        _sample.Leads(90, 100);

        Assert.Equal(75, _sample.Restore(At(60)).Last.Index.Value);
        Assert.Equal(95, _sample.Restore(At(95)).Last.Index.Value);
    }

    [Fact]
    public void The_log_has_the_times_twice_that_a_fast_clock_has_jumped_over()
    {
        _sample.Leads(40, 50, offset: Month);
        _sample.Leads(50, 70);

        Assert.Equal([40, 60], _sample.FollowAdvice(Refusal(60)));
        Assert.Equal(30, _sample.Restore(At(30)).Last.Index.Value);
    }

    [Theory, InlineData(-15, 35, 35, 45), InlineData(600, 55, 42, 55)]
    public void The_entries_show_a_step_that_was_merged_away(int offset, int time, int first, int again)
    {
        var merged = new SampleTarget();
        merged.Commit(0, 42);
        merged.Full(1);
        merged.Offset = offset;
        merged.Commit(42, 45);
        merged.Offset = 0;
        merged.Piece(0, 45);
        merged.Piece(45, 60);

        var refusal = Assert.Throws<UnusableBackupException>(() => merged.Restore(At(time)));

        Assert.Equal([first, again], merged.FollowAdvice(refusal.Message));
    }

    [Fact]
    public void A_fast_clock_that_dated_no_write_does_not_end_a_time_just_after_its_step()
    {
        _sample.Piece(40, 40, second: 600);
        _sample.Continues(40, 50);

        Assert.Equal(42, _sample.Restore(At(42)).Last.Index.Value);
    }

    [Fact]
    public void A_full_backup_that_a_slow_clock_has_dated_brings_no_later_writes()
    {
        _sample.Leads(40, 50, offset: -30);
        _sample.Full(40);

        Assert.Equal(12, _sample.Restore(At(12)).Last.Index.Value);
    }

    [Fact]
    public void A_time_that_a_restored_cluster_has_again_is_refused_and_that_cluster_is_the_latest()
    {
        _sample.Target[_sample.Catalogue.SucceededNote(First.Founding)] = [];
        _sample.History = Restored;
        _sample.Leads(45, 60, offset: -30);
        _sample.Full(46);

        Assert.Equal([25, 55], _sample.FollowAdvice(Refusal(25)));
        Assert.Equal(Restored, _sample.Restore(new RestoreGoal.Latest()).Position.History);
    }

    [Fact]
    public void Times_that_fall_between_histories_blame_no_clock_and_claim_no_order()
    {
        _sample.History = Restored;
        _sample.Piece(10, 20);
        _sample.Full(10);

        Assert.Contains($"history {First} ends at 2030-01-01T00:00:40.000Z, and {Restored}", Refusal(15));
        Assert.DoesNotMatch("clock|earliest", Refusal(15));
        Assert.DoesNotContain("clock", Assert.Single(_sample.Restore(At(30)).Warnings));
    }

    [Fact]
    public void A_history_that_repeats_a_part_of_the_log_shows_no_step()
    {
        _sample.History = First with { Number = 2 };
        _sample.Piece(10, 50);
        _sample.Full(10);

        Assert.Empty(_sample.Restore(At(20)).Warnings);
    }

    private string Refusal(int second) =>
        Assert.Throws<UnusableBackupException>(() => _sample.Restore(At(second))).Message;
}
