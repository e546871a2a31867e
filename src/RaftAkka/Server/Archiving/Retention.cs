using RaftAkka.Backups;
using RaftAkka.Settings;

namespace RaftAkka.Server.Archiving;

/// <summary>Chooses the objects that no wanted position needs any more.</summary>
internal static class Retention
{
    /// <summary>
    /// All that precedes, in the log, a verified full backup that is older than the retention. A wrong clock
    /// or a long stop makes every backup look old. So as many verified ones must follow it as the schedule
    /// takes in that time. The order leaves no gap in a restorable range if the deletion is interrupted.
    /// </summary>
    public static IEnumerable<BackupName> Expired(
        BackupCatalogue catalogue, RaftNodeSettings settings, DateTimeOffset now)
    {
        var following = int.CreateSaturating(settings.BackupRetention.Ticks / settings.BackupInterval.Ticks);
        var first = catalogue.RestorableRuns.SelectMany(run => run.FullBackups)
            .Where(full => catalogue.Find(full.History)!.IsVerified(full))
            .SkipLast(following).LastOrDefault(full => IsOld(full.Time));
        if (first is null) return [];

        var own = catalogue.Find(first.History)!;

        // After old objects were copied back, a history with a lower number may have the newest writes.
        var earlier = catalogue.Histories.TakeWhile(history => history != own)
            .Where(history => IsOld(history.LastWritten) && history.LastWritten <= own.LastWritten).ToList();
        var kept = catalogue.Histories.Except(earlier).Select(history => history.Id).ToList();
        var start = own.Runs.SelectMany(run => run.Pieces).Last(piece => piece.After <= first.Last.Index);
        var notes = catalogue.Notes.Where(note => note.History == own.Id
            ? note.Last.Index < first.Last.Index
            : note.History.Number < own.Id.Number && !kept.Contains(note.History));
        return earlier.SelectMany(history => InOrder(history.Objects))
            .Concat(InOrder(own.Objects.Where(name => name != start && Precedes(name, first))))
            .OrderBy(name => name is PieceName).Concat(notes);

        bool IsOld(DateTimeOffset time) => now - time >= settings.BackupRetention;
    }

    /// <summary>The pieces whose entries another piece has, too.</summary>
    public static IEnumerable<PieceName> Covered(BackupCatalogue catalogue) =>
        from history in catalogue.Histories
        where history.Contradiction is null
        from piece in history.Objects.OfType<PieceName>().Except(history.Runs.SelectMany(run => run.Pieces))
        select piece;

    // Objects with the same last entry have the same state, so there the times only choose among equals.
    private static bool Precedes(BackupName name, FullBackupName full) =>
        name.Last.Index < full.Last.Index
        || (name.Last.Index == full.Last.Index
            && (name.Time < full.Time || name is PieceName { HasEntries: true }));

    private static IEnumerable<BackupName> InOrder(IEnumerable<BackupName> names) =>
        names.OrderBy(name => name.Last.Index).ThenBy(name => name.Time)
            .ThenBy(name => name is FullBackupName);
}
