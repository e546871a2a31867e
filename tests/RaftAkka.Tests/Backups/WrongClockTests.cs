using RaftAkka.Backups;
using RaftAkka.Server.Archiving;
using static RaftAkka.Tests.Backups.SampleTarget;

namespace RaftAkka.Tests.Backups;

/// <summary>Entry N is really written at second N, so a right restore to second N ends with it.</summary>
public sealed class WrongClockTests
{
    private const int Month = 30 * 86_400;

    private readonly SampleTarget _sample = new();

    public WrongClockTests()
    {
        _sample.Leads(0, 100);
        _sample.Full(1);
    }

    [Theory]
    [InlineData(-Month), InlineData(-3600), InlineData(-60), InlineData(-15), InlineData(-5)]
    [InlineData(Month), InlineData(3600), InlineData(60), InlineData(15)]
    public void A_leader_with_a_wrong_clock_costs_only_its_own_times(int offset)
    {
        _sample.Leads(100, 130, offset);
        _sample.Full(102);
        _sample.Leads(130, 200);
        MergeAndPrune((0, 30), (30, 100), (100, 130), (130, 200));

        AllListedMomentsAreExact();
        Assert.Equal((30, 199), (Restore(30), Restore(199)));
        Assert.Throws<MomentInDoubtException>(() => Restore(115));
        var doubt = Assert.Single(_sample.Catalogue.Clocks.Doubts);
        Assert.Equal((At(100), At(132).AddMilliseconds(1)), (doubt.From, doubt.Until));
    }

    [Theory, InlineData(-Month), InlineData(-3600), InlineData(-60), InlineData(Month)]
    public void A_clock_that_is_set_wrong_and_right_again_within_a_term_does_the_same(int offset)
    {
        _sample.Continues(100, 130, offset);
        _sample.Full(102);
        _sample.Continues(130, 200);
        MergeAndPrune((0, 30), (30, 200));

        AllListedMomentsAreExact();
        Assert.Equal((30, 199), (Restore(30), Restore(199)));
    }

    [Theory, InlineData(-Month), InlineData(-60), InlineData(-15), InlineData(-5)]
    public void A_slow_clock_that_leads_to_the_end_blocks_neither_earlier_times_nor_the_latest(int offset)
    {
        _sample.Leads(100, 200, offset);
        _sample.Full(102);
        MergeAndPrune((0, 30), (30, 100), (100, 200));

        AllListedMomentsAreExact();
        Assert.Equal(30, Restore(30));
        Assert.Equal(200, _sample.Read(_sample.Catalogue.PlansForLatest()[0])[^1]);
        Assert.Null(Assert.Single(_sample.Catalogue.Clocks.Doubts).Until);
    }

    [Fact]
    public void A_jump_that_merged_pieces_may_hide_is_neither_restorable_nor_time_that_has_passed()
    {
        _sample.Full(50);
        _sample.Continues(100, 130, offset: 3600);
        _sample.Continues(130, 200);

        AllListedMomentsAreExact();
        Assert.Equal(100, Restore(100));
        Assert.Empty(Retention.Expired(_sample.Catalogue, TimeSpan.FromSeconds(200)));
    }

    [Fact]
    public void The_warning_of_such_a_jump_names_the_last_time_that_is_restorable()
    {
        _sample.Continues(100, 110, offset: 3600);
        _sample.Continues(110, 120);

        Assert.Equal(At(100), Assert.Single(_sample.Catalogue.Clocks.Doubts).From);
    }

    [Fact]
    public void A_clock_that_stood_still_during_an_outage_is_not_taken_for_the_right_one()
    {
        _sample.Leads(100, 110, offset: 3600);
        _sample.Leads(110, 120);
        _sample.Leads(120, 130, offset: 3600);

        Assert.Throws<MomentInDoubtException>(() => Restore(115));
        var doubt = Assert.Single(_sample.Catalogue.Clocks.Doubts);
        Assert.Equal((At(100), At(3722).AddMilliseconds(1)), (doubt.From, doubt.Until));
    }

    [Fact]
    public void A_fast_clock_that_leads_again_does_not_acquit_its_first_jump()
    {
        _sample.Continues(100, 110, offset: 3600);
        _sample.Leads(110, 120);
        _sample.Leads(120, 130, offset: 3600);

        Assert.All([105, 115, 125], second => Assert.Throws<MomentInDoubtException>(() => Restore(second)));
    }

    [Fact]
    public void An_entry_that_was_committed_late_does_not_acquit_the_fast_clock_before_it()
    {
        _sample.Piece(100, 100, second: 104);
        _sample.Piece(100, 100, second: 3705);
        _sample.Continues(100, 101);
        _sample.Continues(101, 110, offset: 3605);

        Assert.Throws<MomentInDoubtException>(() => Restore(108));
    }

    [Fact]
    public void The_pieces_of_a_slow_clock_expire_before_those_that_contradict_them()
    {
        _sample.Leads(100, 110, offset: -Month);
        _sample.Leads(110, 200);
        _sample.Full(150);

        var expired = Retention.Expired(_sample.Catalogue, TimeSpan.FromSeconds(10)).OfType<PieceName>();

        Assert.All(expired.Take(10), piece => Assert.True(piece.Time < At(0)));
        Assert.True(expired.Count() > 10);
    }

    [Fact]
    public void A_clock_that_nothing_contradicts_again_is_trusted_after_a_while()
    {
        _sample.Leads(100, 420, offset: -6);

        Assert.Throws<MomentInDoubtException>(() => Restore(300));
        Assert.Equal(416, Restore(410));
    }

    [Fact]
    public void The_refusal_names_the_nearest_sound_moments()
    {
        _sample.Leads(100, 130, offset: -60);
        _sample.Leads(130, 140);

        Assert.EndsWith(
            "The nearest sound moments are: 2030-01-01T00:01:40.000Z, 2030-01-01T00:02:12.001Z, latest.",
            Assert.Throws<MomentInDoubtException>(() => Restore(110)).Message);
    }

    [Theory, InlineData(-Month), InlineData(-60), InlineData(60), InlineData(Month)]
    public void The_warning_and_the_refusal_reach_up_to_the_next_restorable_moment(int offset)
    {
        _sample.Leads(100, 130, offset);
        _sample.Leads(130, 140);

        var next = _sample.Catalogue.Ranges.Last().From;
        Assert.Throws<MomentInDoubtException>(() => _sample.Catalogue.PlansFor(next.AddMilliseconds(-1)));
        Assert.Equal(next, Assert.Single(_sample.Catalogue.Clocks.Doubts).Until);
    }

    [Fact]
    public void The_last_piece_of_an_idle_leader_stays_to_contradict_the_next()
    {
        _sample.Piece(100, 100, second: 200);
        _sample.Term++;
        _sample.Piece(100, 101, second: 150);
        MergeAndPrune();

        Assert.Single(_sample.Catalogue.Clocks.Doubts);
    }

    [Fact]
    public void The_full_backup_of_an_idle_log_does_not_count_from_a_time_before_its_entries()
    {
        _sample.Full(100, second: 20);

        Assert.Equal(30, Restore(30));
    }

    [Theory, InlineData(-Month), InlineData(-60), InlineData(-5), InlineData(8), InlineData(Month)]
    public void The_entries_show_a_wrong_clock_that_no_name_shows(int offset)
    {
        (_sample.Term, _sample.Offset) = (3, offset);
        _sample.Commit(100, 103);
        (_sample.Term, _sample.Offset) = (4, 0);
        _sample.Commit(103, 110);
        _sample.Piece(100, 110);

        Assert.EndsWith(
            "Restore to 2030-01-01T00:01:40.000Z or earlier, or to latest.",
            Assert.Throws<MomentInDoubtException>(() => Restore(102)).Message);
        Assert.Equal(100, Restore(100));
    }

    [Fact]
    public void A_slow_entry_is_noticed_after_an_idle_reading_that_seems_to_end_the_doubt()
    {
        _sample.Full(100);
        _sample.Offset = -Month;
        _sample.Piece(100, 100, second: 101);
        _sample.Commit(100, 103);
        _sample.Offset = 0;
        _sample.Piece(100, 104);

        Assert.Throws<MomentInDoubtException>(() => Restore(102));
    }

    [Fact]
    public void A_piece_that_was_dated_before_the_clock_went_back_proves_nothing_of_its_last_entry()
    {
        _sample.Commit(100, 101);
        _sample.Offset = -Month;
        _sample.Commit(101, 102);
        _sample.Offset = 0;
        _sample.Piece(100, 102, second: 101);

        Assert.Throws<MomentInDoubtException>(() => Restore(101));

        _sample.Piece(102, 102, second: 103);
        Assert.Equal(102, Restore(103));
    }

    [Theory, InlineData(8), InlineData(20), InlineData(3600), InlineData(Month)]
    public void A_jump_between_the_oldest_full_backup_and_the_oldest_piece_is_not_restorable(int offset)
    {
        var sample = new SampleTarget();
        sample.Full(5, second: 6);
        sample.Piece(5, 5, second: 7 + offset);
        sample.Commit(5, 6);
        sample.Piece(5, 6, second: 5);
        sample.Continues(6, 9, offset);
        sample.Continues(9, 12);

        Assert.Throws<MomentInDoubtException>(() => sample.Catalogue.PlansFor(At(8)));
    }

    [Theory, InlineData(8), InlineData(3600), InlineData(Month)]
    public void A_jump_between_the_oldest_full_backup_and_the_piece_with_its_end_is_refused(int offset)
    {
        var sample = new SampleTarget();
        sample.Full(5);
        sample.Piece(3, 5, second: 6 + offset);
        sample.Continues(5, 9, offset);
        sample.Continues(9, 12);

        Assert.Throws<MomentInDoubtException>(() => sample.Catalogue.PlansFor(At(8)));
    }

    [Fact]
    public void A_restored_cluster_is_the_latest_although_its_clock_is_behind()
    {
        (_sample.History, _sample.Offset) = (Restored, -Month);
        _sample.Piece(100, 101);
        var full = _sample.Full(101, second: 200);

        Assert.Equal(full, _sample.Catalogue.PlansForLatest()[0].Full);
    }

    [Fact]
    public void A_history_that_a_deposed_leader_begins_late_puts_no_clock_in_doubt()
    {
        var late = First with { Number = 2, Term = new Term(_sample.Term) };
        _sample.Leads(100, 160);
        _sample.History = late;
        _sample.Piece(100, 100);

        Assert.Equal(At(160), Assert.Single(_sample.Catalogue.Ranges).Until);

        // The present leader moves there, and stores the log since then again, in parts.
        _sample.Piece(100, 130);
        _sample.Piece(130, 160);
        _sample.Continues(160, 200);
        _sample.Full(162);

        Assert.Empty(_sample.Catalogue.Clocks.Doubts);
        AllListedMomentsAreExact();
        Assert.Equal((130, 199), (Restore(130), Restore(199)));
    }

    [Fact]
    public void A_fast_clock_still_shows_when_a_right_one_continues_such_a_history()
    {
        var late = First with { Number = 2, Term = new Term(_sample.Term) };
        _sample.Leads(100, 130, offset: 60);
        (_sample.History, _sample.Offset) = (late, 0);
        _sample.Piece(100, 100);
        _sample.Term++;
        _sample.Piece(100, 135);

        Assert.Throws<MomentInDoubtException>(() => Restore(170));
    }

    [Theory, InlineData(0), InlineData(5)]
    public void A_step_back_shows_after_a_forced_recovery_with_a_shorter_log(int rightPieces)
    {
        _sample.Leads(100, 200);
        var recovered = new SampleTarget { History = First with { Number = 2 } };
        recovered.Continues(110, 110 + rightPieces, offset: 200);
        recovered.Continues(110 + rightPieces, 140, offset: rightPieces == 0 ? 50 : 150);
        recovered.Full(120);
        foreach (var name in recovered.Target.Names) _sample.Target[name] = recovered.Target[name];

        Assert.Single(_sample.Catalogue.Clocks.Doubts);
    }

    private void MergeAndPrune(params (int After, int Last)[] merged)
    {
        foreach (var (after, last) in merged)
        {
            var end = _sample.Catalogue.Head!.Runs[0].Pieces.Single(piece => piece.Last.Index.Value == last);
            _sample.Offset = (int)(end.Time - At(last)).TotalSeconds;
            _sample.Piece(after, last);
        }

        // The second round must not delete what only the pieces of the first made look important.
        for (var round = 0; round < 2; round++)
            foreach (var piece in Retention.Covered(_sample.Catalogue))
                _sample.Target.Delete(piece.Path, CancellationToken.None);
    }

    private void AllListedMomentsAreExact()
    {
        foreach (var range in _sample.Catalogue.Ranges)
        {
            var (from, until) = ((range.From - At(0)).TotalSeconds, (range.Until - At(0)).TotalSeconds);
            for (var second = (int)Math.Ceiling(from); second <= until; second++)
                Assert.Equal(second, Restore(second));
        }
    }

    private int Restore(int second)
    {
        var plan = _sample.Catalogue.PlansFor(At(second))[0];
        return (int)_sample.Read(plan).DefaultIfEmpty(plan.Full.Last.Index.Value).Last();
    }
}
