using RaftAkka.Backups;
using RaftAkka.Settings;

namespace RaftAkka.Server.Archiving;

/// <summary>
/// Corrects the retention by what the names in a target cannot show, but a leader's monotonic clock does: a
/// small jump of its calendar is no time that has passed, and the time without new objects is.
/// </summary>
internal sealed class RetentionClock(RaftNodeSettings settings)
{
    private readonly List<(TimeSpan At, TimeSpan Size)> _jumps = [];
    private DateTimeOffset? _calendarAtZero;
    private (PieceName? Piece, TimeSpan Since) _end;

    /// <summary>The age, by the names, at which a moment expires. Call with each listing.</summary>
    /// <param name="end">The last piece of the listing.</param>
    /// <param name="calendar">The calendar time.</param>
    /// <param name="now">The monotonic time.</param>
    public TimeSpan RetentionAt(PieceName? end, DateTimeOffset calendar, TimeSpan now)
    {
        if (calendar - now - _calendarAtZero is { } jump
            && jump > ClockReadings.Tolerance && jump <= ClockReadings.GapMax)
            _jumps.Add((now, jump));
        _calendarAtZero = calendar - now;
        _jumps.RemoveAll(one => now - one.At > settings.BackupRetention);

        // A full target takes no piece before something has expired. The limit keeps the rest.
        if (end != _end.Piece) _end = (end, now);
        var (waited, waitedMax) = (now - _end.Since, 2 * settings.BackupInterval);

        return _jumps.Aggregate(settings.BackupRetention, (sum, one) => sum + one.Size)
            - (waited < waitedMax ? waited : waitedMax);
    }
}
