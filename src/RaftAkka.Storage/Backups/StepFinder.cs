using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;

namespace RaftAkka.Backups;

/// <summary>Follows the times of one history in the order of its log, and finds where they go back.</summary>
internal sealed class StepFinder(GroupName group, HistoryId history)
{
    private DateTimeOffset _latest;   // Since the last step.
    private EntryId _lastDated;
    private PieceName? _piece;

    /// <summary>The last entry that it has seen.</summary>
    public EntryId Reached { get; private set; }

    /// <param name="last">The end of the log when a leader's clock showed the time.</param>
    /// <param name="time">The time.</param>
    /// <returns>The step that leads to the time; null if there is none.</returns>
    public ClockStep? OnTime(EntryId last, DateTimeOffset time)
    {
        ClockStep? step = null;
        if (ClockStep.GoesBack(_latest, time))
        {
            step = new ClockStep(group, history, _lastDated, _latest, time);
            _piece = null;
        }

        if (step is not null || time > _latest) _latest = time;
        Reached = _lastDated = last;
        return step;
    }

    /// <returns>The step before the entry; null if there is none.</returns>
    public ClockStep? OnEntry(LogEntry entry)
    {
        if (_piece is { } piece && entry.Term > piece.Last.Term)
        {
            if (piece.Time > _latest) OnTime(Reached, piece.Time);
            _piece = null;
        }

        Reached = entry.Id;
        return entry.Time is { } time ? OnTime(entry.Id, time) : null;
    }

    /// <summary>
    /// Call after a piece's entries. An idle leader's clock shows only in its pieces. Their times count from
    /// the next term on, because an entry of the same term may have waited long for its commit.
    /// </summary>
    public void OnPiece(PieceName piece) => (_piece, Reached) = (piece, piece.Last);
}
