using Akka.Actor;
using RaftAkka.Backups;

namespace RaftAkka.Server.Archiving;

/// <summary>Deletes what <see cref="Retention"/> chooses, and the uploads of dead processes.</summary>
internal sealed class Pruner(ArchivingContext context)
{
    private readonly RetentionClock _clock = new(context.Settings);
    private HashSet<PieceName> _covered = [];
    private TimeSpan _sweepsAt;

    // A listing is not atomic. If a covered piece went at once, a listing could miss it and its successor.
    public void Prune(BackupCatalogue catalogue, ITimeProvider clock)
    {
        var before = _covered;
        _covered = [.. Retention.Covered(catalogue)];
        var retention = _clock.RetentionAt(catalogue, clock.Now, clock.MonotonicClock);
        var covered = Retention.Covered(catalogue).Where(before.Contains);
        foreach (var name in Retention.Expired(catalogue, retention).Union(covered))
            context.Target.Delete(name.Path, context.Stopping);

        if (clock.MonotonicClock >= _sweepsAt || context.Health.Failures.Any())
        {
            _sweepsAt = clock.MonotonicClock + (60 * context.Health.ListingInterval);
            context.Target.DeleteAbandoned(BackupName.FolderOf(context.Settings.Group), context.Stopping);
        }

        // Last, because a full target must be pruned first.
        TargetSuccession.NoteSucceeded(context, catalogue);
    }
}
