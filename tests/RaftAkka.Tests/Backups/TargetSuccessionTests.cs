using RaftAkka.Backups;
using RaftAkka.Server.Archiving;
using static RaftAkka.Tests.Backups.SampleTarget;

namespace RaftAkka.Tests.Backups;

public sealed class TargetSuccessionTests : BackupStory
{
    private readonly TargetSuccession _succession;
    private readonly PieceName _last;

    public TargetSuccessionTests()
    {
        _succession = new TargetSuccession(Archiving);
        _last = Sample.Piece(0, 5);
    }

    [Fact]
    public void A_cluster_may_continue_after_its_own_last_piece()
    {
        var end = _succession.Read(State);

        Assert.Equal(_last, end.Piece!.Name);
        Assert.True(end.IsWhole);
    }

    [Fact]
    public void A_history_with_a_full_backup_ahead_of_its_log_is_not_whole()
    {
        Sample.Full(6);

        Assert.False(_succession.Read(State).IsWhole);
    }

    [Fact]
    public void A_restored_cluster_is_admitted_but_has_no_piece_to_continue()
    {
        var restored = State with { Founding = Restored.Founding };

        Assert.Null(_succession.Read(restored).Piece);
        Assert.False(_succession.IsShutOut(Sample.Catalogue, restored));
    }

    [Fact]
    public void A_stranger_is_shut_out()
    {
        var stranger = State with { Founding = new FoundingId(0x8_0000_0001) };

        Assert.Contains("is another cluster's", RefusalOf(stranger));
        Assert.True(_succession.IsShutOut(Sample.Catalogue, stranger));
    }

    [Fact]
    public void A_rehearsal_at_other_addresses_is_shut_out()
    {
        var rehearsal = State with { Founding = Restored.Founding, Addresses = ["other:1"] };

        Assert.Contains("may be a rehearsal", RefusalOf(rehearsal));
        Assert.True(_succession.IsShutOut(Sample.Catalogue, rehearsal));
    }

    [Fact]
    public void A_displaced_server_is_refused() =>
        Assert.Contains("at another address", RefusalOf(State with { IsDisplaced = true }));

    [Fact]
    public void A_cluster_without_a_founding_id_is_refused() =>
        Assert.Contains("no founding id yet", RefusalOf(State with { Founding = FoundingId.None }));

    [Fact]
    public void A_succeeded_cluster_stays_refused_after_its_history_has_expired()
    {
        Sample.History = Restored;
        Sample.Piece(5, 6);
        Assert.Contains("has succeeded this one", RefusalOf(State));

        TargetSuccession.NoteSucceeded(Archiving, Sample.Catalogue);
        Target.Delete(_last.Path, default);
        Assert.Contains("has succeeded this one", RefusalOf(State));
    }

    [Fact]
    public void A_cluster_that_has_missed_a_recovery_is_refused()
    {
        Sample.Tokens = new TokenOffset(1);
        Sample.Piece(5, 6);

        Assert.Contains("comes from a forced recovery", RefusalOf(State));
    }

    [Fact]
    public void A_fork_that_one_server_has_found_is_refused_by_the_others()
    {
        var (last, other) = (_succession.Read(State).Piece!, new TargetSuccession(Archiving));
        other.RefuseFork(State, last);

        _succession.OnForked();

        Assert.Throws<UnusableBackupException>(() => _succession.RefuseFork(State, last));
        Assert.Throws<UnusableBackupException>(() => other.RefuseFork(State, last));
    }

    [Fact]
    public void A_recovery_excuses_a_fork()
    {
        var recovered = State with { Tokens = new TokenOffset(1) };
        _succession.OnForked();

        _succession.RefuseFork(recovered, _succession.Read(recovered).Piece!);

        Assert.Equal([_last.Path], Target.Names);
    }

    [Fact]
    public void The_silence_of_a_history_counts_from_its_last_new_piece()
    {
        Assert.False(HasEndedAt(second: 0));
        Sample.Piece(5, 6);

        Assert.True(_succession.HasNewPiece(Sample.Catalogue.Head!));
        Assert.False(HasEndedAt(second: 10));
        Assert.False(HasEndedAt(second: 19));
        Assert.True(HasEndedAt(second: 20));
    }

    [Fact]
    public void A_third_late_piece_shows_a_rival_and_that_outlasts_the_watch()
    {
        Assert.False(HasEndedAt(second: 0));
        SeeLatePiece(6);
        SeeLatePiece(7);
        Assert.True(_succession.Read(State).IsWhole);

        SeeLatePiece(8);
        _succession.EndWatch();

        Assert.Contains("Another cluster kept writing", RefusalOf(State));
    }

    private void SeeLatePiece(int last)
    {
        Sample.Piece(last - 1, last);
        Assert.False(HasEndedAt(second: last));
    }

    private bool HasEndedAt(int second) =>
        _succession.HasEnded(Sample.Catalogue.Head!, Seconds(second), silence: Seconds(10));

    private string RefusalOf(CommitState state) =>
        Assert.Throws<UnusableBackupException>(() => _succession.Read(state)).Message;
}
