using Akka.Actor;
using RaftAkka.Backups;
using RaftAkka.Targets;

namespace RaftAkka.Server.Archiving;

/// <summary>Deletes what <see cref="Retention"/> chooses, and the uploads of dead processes.</summary>
internal sealed class Pruner(ArchivingContext context)
{
    private HashSet<PieceName> _covered = [];
    private TimeSpan _sweepsAt;

    // A listing is not atomic. If a covered piece went at once, a listing could miss it and its successor.
    public void Prune(BackupCatalogue catalogue, ITimeProvider clock)
    {
        var before = _covered;
        _covered = [.. Retention.Covered(catalogue)];
        var expired = Retention.Expired(catalogue, context.Settings, clock.Now);
        var obsolete = expired.Union(_covered.Where(before.Contains)).ToList();

        // Pieces that show a step go only after its note, for which a full target must first get space.
        Delete(obsolete.Where(name => name is FullBackupName or VerifiedName));
        foreach (var step in catalogue.Histories.SelectMany(history => history.UnnotedSteps))
            context.Target.Put(step.Path, [], context.Stopping);
        Delete(obsolete.Where(name => name is not (FullBackupName or VerifiedName)));

        if (clock.MonotonicClock >= _sweepsAt || context.Health.Failures.Any())
        {
            _sweepsAt = clock.MonotonicClock + (60 * context.Health.ListingInterval);
            context.Target.DeleteAbandoned(BackupName.FolderOf(context.Settings.Group), context.Stopping);
        }

        // Last, because a full target must be pruned first.
        TargetSuccession.NoteSucceeded(context, catalogue);
    }

    private void Delete(IEnumerable<BackupName> names)
    {
        foreach (var name in names) context.Target.Delete(name.Path, context.Stopping);
    }
}
