using RaftAkka.Backups;

namespace RaftAkka.Server.Archiving;

/// <summary>Chooses the objects that no restorable moment needs any more.</summary>
internal static class Retention
{
    /// <summary>
    /// The objects that only moments before a time need, in an order that leaves no gap if the deletion is
    /// interrupted. The latest verified full backup and its log stay, however old they are, and so does
    /// the end of the latest history.
    /// </summary>
    public static IEnumerable<BackupName> Expired(BackupCatalogue catalogue, DateTimeOffset before)
    {
        var lastGood = catalogue.Ranges.LastOrDefault(
            range => range.Run.FullBackups.Any(catalogue.Find(range.History)!.IsVerified))?.Run;
        if (lastGood is null) yield break;

        foreach (var history in catalogue.Histories)
        {
            var inRuns =
                history.Runs.SelectMany(run => ObjectsOf(history, run.FullBackups, run.Pieces)).ToHashSet();
            foreach (var name in history.Objects.Where(name => name.Time < before && !inRuns.Contains(name)))
                yield return name;

            foreach (var run in history.Runs)
            {
                var isOver = run.Until < before && !ReferenceEquals(run, lastGood)
                    && run.Pieces[^1] != catalogue.Head!.LastPiece;
                var expired =
                    isOver ? ObjectsOf(history, run.FullBackups, run.Pieces) : StartOf(history, run, before);
                foreach (var name in expired) yield return name;
            }
        }
    }

    /// <summary>The pieces whose entries and time another piece has, too.</summary>
    public static IEnumerable<PieceName> Covered(BackupCatalogue catalogue) =>
        from history in catalogue.Histories
        where history.Contradiction is null
        from piece in history.Objects.OfType<PieceName>().Except(history.Runs.SelectMany(run => run.Pieces))
        select piece;

    // All that precedes the full backup from which the oldest wanted moment is restored.
    private static BackupName[] StartOf(BackupHistory history, LogRun run, DateTimeOffset before)
    {
        var first = run.FullBackups.LastOrDefault(full => full.Time <= before && history.IsVerified(full));
        if (first is null) return [];

        var start = run.Pieces.Last(piece => piece.After <= first.Last.Index);
        return ObjectsOf(
            history, [.. run.FullBackups.TakeWhile(full => full != first)],
            run.Pieces.TakeWhile(piece => piece != start));
    }

    private static BackupName[] ObjectsOf(
        BackupHistory history, IReadOnlyList<FullBackupName> fullBackups, IEnumerable<PieceName> pieces) =>
        [.. fullBackups.Where(history.IsVerified).Select(full => full.Verified), .. fullBackups, .. pieces];
}
