using RaftAkka.Backups;
using static RaftAkka.Tests.Backups.SampleTarget;

namespace RaftAkka.Tests.Backups;

public sealed class CatalogueTests
{
    private readonly SampleTarget _sample = new();

    private BackupCatalogue Catalogue => _sample.Catalogue;

    [Fact]
    public void A_moment_is_its_last_full_backup_and_each_entry_up_to_it_once()
    {
        var (older, newer, _) = (_sample.Full(2), _sample.Full(4), _sample.Full(8));
        _sample.Piece(1, 5);
        _sample.Piece(3, 6);   // From the next leader.
        _sample.Piece(4, 5);
        _sample.Piece(6, 9);

        var plans = Catalogue.PlansFor(At(7));

        Assert.Equal([newer, older], plans.Select(plan => plan.Full));
        Assert.Equal([5, 6, 7], _sample.Read(plans[0]));
        Assert.Equal([3, 4, 5, 6, 7], _sample.Read(plans[1]));
        Assert.Equal([9], _sample.Read(Catalogue.PlansForLatest()[0]));
    }

    [Fact]
    public void A_piece_without_entries_makes_later_moments_restorable()
    {
        _sample.Full(2);
        _sample.Piece(1, 3);
        _sample.Piece(3, 3, second: 60);

        Assert.Equal(At(60), Catalogue.PlansForLatest()[0].Moment);
        Assert.Equal([3], _sample.Read(Catalogue.PlansFor(At(59))[0]));
        Refuses("2030-01-01T00:00:02.000Z to 2030-01-01T00:01:00.000Z", () => Catalogue.PlansFor(At(61)));
        Refuses("cannot be restored to 2030-01-01T00:00:01.000Z", () => Catalogue.PlansFor(At(1)));
    }

    [Theory, InlineData(0), InlineData(1), InlineData(2), InlineData(3)]
    public void A_piece_is_out_of_reach_without_any_object_that_its_restore_needs(int lost)
    {
        var (full, first, second) = (_sample.Full(2), _sample.Piece(1, 4), _sample.Piece(4, 6));
        var last = _sample.Piece(6, 9);
        Assert.True(Catalogue.Reaches(last));

        _sample.Target.Delete(new BackupName[] { full, first, second, last }[lost].Path, default);

        Assert.False(Catalogue.Reaches(last));
    }

    [Fact]
    public void A_later_history_stands_in_for_a_piece_that_has_expired()
    {
        var expired = _sample.Piece(1, 4);
        _sample.Target.Delete(expired.Path, default);
        _sample.History = Restored;
        _sample.Piece(5, 7);
        Assert.False(Catalogue.Reaches(expired));

        _sample.Full(6);

        Assert.True(Catalogue.Reaches(expired));
    }

    [Fact]
    public void The_moment_before_a_gap_is_not_taken_for_the_latest()
    {
        _sample.Full(2);
        _sample.Piece(1, 4);
        _sample.Piece(6, 9);

        Refuses("the entries 5 to 6 are missing", Catalogue.PlansForLatest);
        Assert.Equal([3, 4], _sample.Read(Catalogue.PlansFor(At(4))[0]));

        _sample.Full(8);
        Assert.Equal([9], _sample.Read(Catalogue.PlansForLatest()[0]));
    }

    [Fact]
    public void The_latest_moment_is_that_of_the_restored_cluster_and_the_undone_ones_stay_restorable()
    {
        _sample.Full(2);
        _sample.Piece(1, 9);
        _sample.History = Restored;
        _sample.Piece(4, 5, second: 30);

        Refuses("it has no full backup", Catalogue.PlansForLatest);

        var full = _sample.Full(4, second: 30);
        Assert.Equal(full, Catalogue.PlansForLatest()[0].Full);
        Assert.Equal([3, 4, 5, 6, 7, 8], _sample.Read(Catalogue.PlansFor(At(8))[0]));
    }

    [Theory, InlineData(2, 0x8_0000_0001), InlineData(1, 0x7_0000_0002)]
    public void Two_histories_without_a_clear_order_are_named(int number, long founding)
    {
        _sample.Full(2);
        _sample.Piece(1, 9);
        _sample.History = new HistoryId(number, new FoundingId(founding), new Term(1));
        _sample.Full(4, second: 30);
        _sample.Piece(4, 5, second: 30);

        Refuses("neither succeeds the other", Catalogue.PlansForLatest);
        Refuses($"{First}", Catalogue.PlansForLatest);
        Refuses($"{_sample.History}", Catalogue.PlansForLatest);
    }

    [Fact]
    public void Two_logs_in_one_history_are_restorable_up_to_their_fork()
    {
        _sample.Full(2);
        _sample.Piece(1, 5);
        _sample.Piece(5, 9);
        _sample.Term = 3;
        _sample.Piece(5, 7);

        Refuses("Two clusters have written to one history", Catalogue.PlansForLatest);
        Assert.Equal([3, 4, 5], _sample.Read(Catalogue.PlansFor(At(5))[0]));
        Refuses("cannot be restored", () => Catalogue.PlansFor(At(6)));
    }

    [Fact]
    public void The_moment_before_a_piece_of_a_later_release_is_not_taken_for_the_latest()
    {
        _sample.Full(2);
        _sample.Piece(1, 5);
        var piece = _sample.Piece(5, 9).Path;
        _sample.Target.Delete(piece, CancellationToken.None);
        _sample.Target[piece[..^1] + "2"] = [];

        Refuses("has the format of a later release", Catalogue.PlansForLatest);
    }

    [Fact]
    public void Two_logs_with_equal_terms_are_never_mixed()
    {
        _sample.Full(2);
        _sample.Piece(1, 5);
        _sample.Payload = 1;
        _sample.Piece(5, 7);

        Refuses("has another entry 5", () => _sample.Read(Catalogue.PlansForLatest()[0]));
    }

    [Fact]
    public void A_reader_follows_a_piece_that_was_merged_after_its_listing_and_keeps_its_end()
    {
        _sample.Full(2);
        _sample.Piece(1, 4);
        var small = _sample.Piece(4, 6);
        var plan = Catalogue.PlansForLatest()[0];

        _sample.Target.Delete(small.Path, CancellationToken.None);
        Refuses("has been deleted", () => _sample.Read(plan));

        _sample.Piece(1, 9);
        Assert.Equal([3, 4, 5, 6], _sample.Read(plan));
    }

    private static void Refuses(string why, Func<object> call) =>
        Assert.Contains(why, Assert.Throws<UnusableBackupException>(call).Message, StringComparison.Ordinal);
}
