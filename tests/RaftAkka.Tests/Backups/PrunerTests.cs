using RaftAkka.Backups;
using RaftAkka.Server.Archiving;
using RaftAkka.Testing.Disks;
using static RaftAkka.Tests.Backups.SampleTarget;

namespace RaftAkka.Tests.Backups;

public sealed class PrunerTests : BackupStory
{
    private readonly Pruner _pruner;

    public PrunerTests() => _pruner = new Pruner(Archiving);

    [Fact]
    public void A_covered_piece_is_deleted_only_after_a_second_listing()
    {
        var (covered, merged) = (Sample.Piece(0, 2), Sample.Piece(0, 5));

        Prune();
        Assert.Contains(covered.Path, Target.Names);

        Prune();
        Assert.Equal([merged.Path], Target.Names);
    }

    [Fact]
    public void Of_the_backups_of_an_idle_log_the_oldest_expires()
    {
        Sample.Piece(0, 5, second: 30);
        var oldest = Sample.Full(5, second: 10);
        Sample.Full(5, second: 20);
        Sample.Full(5, second: 30);
        var before = Target.Names;

        Pass(Settings.BackupRetention);
        Prune();

        Assert.Equal([oldest.Path, oldest.Verified.Path], before.Except(Target.Names));
    }

    [Fact]
    public void The_note_of_a_step_expires_with_the_log_before_it()
    {
        var (early, late) = (Sample.Piece(0, 4), Sample.Piece(4, 10));
        Sample.Full(5);
        Sample.Full(9);
        var note = new ClockStep(Group, First, Id(2), From: At(8), Time: At(3));
        Target[note.Path] = [];
        var before = Target.Names;

        Pass(Settings.BackupRetention);
        Prune();

        Assert.Equal([note.Path, early.Path], before.Except(Target.Names));
        Assert.Contains(late.Path, Target.Names);
    }

    [Fact]
    public void Abandoned_uploads_are_swept_once_in_sixty_listings()
    {
        Assert.True(Sweeps());

        Pass(59 * Health.ListingInterval);
        Assert.False(Sweeps());

        Pass(Health.ListingInterval);
        Assert.True(Sweeps());
    }

    [Fact]
    public void Abandoned_uploads_are_swept_at_once_while_a_job_fails()
    {
        Prune();

        Health.OnFailed(BackupJob.Log, "No space");

        Assert.True(Sweeps());
    }

    [Fact]
    public void Only_a_cluster_that_was_succeeded_gets_a_note()
    {
        Sample.Piece(0, 5);
        Sample.History = Restored;
        Sample.Piece(5, 6);
        var before = Target.Names;

        Prune();

        Assert.Equal([Sample.Catalogue.SucceededNote(First.Founding)], Target.Names.Except(before));
    }

    private void Prune() => _pruner.Prune(Sample.Catalogue, Sys.Scheduler);

    private bool Sweeps()
    {
        var hasSwept = false;
        Target.Fails = (step, name) =>
        {
            hasSwept |= step == TargetStep.Delete && name == BackupName.FolderOf(Group);
            return false;
        };
        Prune();
        return hasSwept;
    }
}
