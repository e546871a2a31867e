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
    private HashSet<PieceName> _pieces = [];
    private TimeSpan _pieceCameAt;

    /// <summary>The age, by the names, at which a moment expires. Call with each listing.</summary>
    /// <param name="catalogue">The listing.</param>
    /// <param name="calendar">The calendar time.</param>
    /// <param name="now">The monotonic time.</param>
    public TimeSpan RetentionAt(BackupCatalogue catalogue, DateTimeOffset calendar, TimeSpan now)
    {
        if (calendar - now - _calendarAtZero is { } jump
            && jump > ClockReadings.Tolerance && jump <= ClockReadings.GapMax)
            _jumps.Add((now, jump));
        _calendarAtZero = calendar - now;
        _jumps.RemoveAll(one => now - one.At > settings.BackupRetention);

        // Any new piece counts, because that of a fast clock stays the last one of an idle log.
        HashSet<PieceName> pieces = [.. catalogue.Head?.Objects.OfType<PieceName>() ?? []];
        if (!pieces.IsSubsetOf(_pieces)) _pieceCameAt = now;
        _pieces = pieces;

        // A full target takes no piece before something has expired. The limit keeps the rest.
        var (waited, waitedMax) = (now - _pieceCameAt, 2 * settings.BackupInterval);

        return _jumps.Aggregate(settings.BackupRetention, (sum, one) => sum + one.Size)
            - (waited < waitedMax ? waited : waitedMax);
    }
}
