using RaftAkka.Backups;

namespace RaftAkka.Simulation.Workloads;

/// <summary>Judges a restore's claim that the log has a time more than once.</summary>
internal static class LogTimes
{
    public static readonly TimeSpan Tolerance = TimeSpan.FromSeconds(2);

    /// <summary>Whether the log reaches a time, and afterwards falls below it.</summary>
    public static bool HasTwice(
        DateTimeOffset time, IEnumerable<LogEntry> committed, BackupCatalogue catalogue)
    {
        var start = catalogue.RestorableRuns.Min(run => run.After);
        var readings = Readings(committed, catalogue).Where(reading => reading.Index >= start).Order()
            .SkipWhile(reading => reading.Time < time).ToList();

        // A time just after a step means its first place. If that is not restorable, the operator chooses.
        var hasFirst = readings is [var first, ..] && catalogue.Ranges.Any(
            range => range.First.Index < first.Index && range.From <= time && time <= range.Until);
        var latest = time;
        foreach (var (_, reading) in readings)
        {
            if (reading <= time && latest - reading > Tolerance) return true;
            if (!hasFirst && reading > latest) latest = reading;
        }

        return false;
    }

    // An idle leader's clock shows only in names.
    private static IEnumerable<(LogIndex Index, DateTimeOffset Time)> Readings(
        IEnumerable<LogEntry> committed, BackupCatalogue catalogue) =>
    [
        .. from entry in committed where entry.Time is not null select (entry.Index, entry.Time!.Value),
        .. from one in catalogue.Histories from name in one.Objects select (name.Last.Index, name.Time),
        .. from note in catalogue.Notes select (note.Last.Index, note.From),
        .. from note in catalogue.Notes select (note.Last.Index.Next, note.Time),
    ];
}
