using RaftAkka.Backups;

namespace RaftAkka.Server.Archiving;

/// <summary>
/// Chooses the objects that no restorable moment needs any more. It knows no calendar: an object's age is
/// the time for which leaders with sound clocks have written since. So neither a wrong clock nor a stop makes
/// anything expire.
/// </summary>
internal static class Retention
{
    /// <summary>
    /// All that precedes, in the log, the verified full backup from which the oldest wanted moment is
    /// restored. The order leaves no gap in a restorable range if the deletion is interrupted.
    /// </summary>
    /// <param name="catalogue">What the target has.</param>
    /// <param name="retention">The age of the oldest wanted moment.</param>
    public static IEnumerable<BackupName> Expired(BackupCatalogue catalogue, TimeSpan retention)
    {
        var span = retention + catalogue.Clocks.HiddenJumps;
        if (FirstKept(catalogue.SoundLogs, span) is not var (log, full)) return [];

        var start = log.Run.Pieces.Last(piece => piece.After <= full.Last.Index);

        // Doubted pieces go before sound ones. If one were left as the first, its clock would count as right.
        HashSet<BackupName> sound = [.. catalogue.Clocks.Stretches.SelectMany(stretch => stretch)];
        return catalogue.Histories.TakeWhile(history => history != log.History)
            .SelectMany(history => InOrder(history.Objects))
            .Concat(InOrder(log.History.Objects.Where(name => name != start && Precedes(name, full))))
            .OrderBy(name => name is PieceName).ThenBy(name => name is PieceName && sound.Contains(name));
    }

    /// <summary>The pieces whose entries another piece has, too, and whose times prove nothing.</summary>
    public static IEnumerable<PieceName> Covered(BackupCatalogue catalogue) =>
        from history in catalogue.Histories
        where history.Contradiction is null
        from piece in history.Objects.OfType<PieceName>().Except(history.Runs.SelectMany(run => run.Pieces))
        where !catalogue.Clocks.IsEvidence(piece)
        select piece;

    private static (SoundLog Log, FullBackupName Full)? FirstKept(
        IReadOnlyList<SoundLog> logs, TimeSpan retention)
    {
        var hasReachedOldest = false;
        foreach (var log in logs.Reverse())
        {
            var oldest = hasReachedOldest ? DateTimeOffset.MaxValue : GoBack(log.Readings, ref retention);
            hasReachedOldest = oldest is not null;
            if (log.Run.FullBackups.LastOrDefault(full => CanBeFirst(log, full, oldest)) is { } first)
                return (log, first);
        }

        return null;
    }

    /// <returns>The time that lies so far before the last reading; null if there is none.</returns>
    private static DateTimeOffset? GoBack(IReadOnlyList<BackupName> readings, ref TimeSpan span)
    {
        for (var i = readings.Count - 1; i > 0; i--)
        {
            var gap = readings[i].Time - readings[i - 1].Time;
            if (ClockReadings.IsBreak(readings[i - 1], readings[i]) || gap < TimeSpan.Zero) continue;
            if (gap >= span) return readings[i].Time - span;

            span -= gap;
        }

        return null;
    }

    // Once the objects before it are gone, nothing would contradict a wrong time in its name. And only a
    // sound piece that stays can contradict the next clock.
    private static bool CanBeFirst(SoundLog log, FullBackupName full, DateTimeOffset? oldest) =>
        log.History.IsVerified(full) && full.Last.Index >= log.After && log.FirstMomentOf(full) is { } first
        && first <= oldest && (first - full.Time).Duration() <= ClockReadings.Tolerance
        && log.Readings.Any(name => name is PieceName && name.Time >= first && !Precedes(name, full));

    // Objects with the same last entry have the same state, so there the times only choose among equals.
    private static bool Precedes(BackupName name, FullBackupName full) =>
        name.Last.Index < full.Last.Index
        || (name.Last.Index == full.Last.Index
            && (name.Time < full.Time || name is PieceName { HasEntries: true }));

    private static IEnumerable<BackupName> InOrder(IEnumerable<BackupName> names) =>
        names.OrderBy(name => name.Last.Index).ThenBy(name => name.Time)
            .ThenBy(name => name is FullBackupName);
}
