using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;
using static RaftAkka.Backups.ClockReadings;

namespace RaftAkka.Backups;

/// <summary>
/// Finds the place of a moment among the entries: before the first one with a later time. The names show each
/// step of the <see cref="ClockTrail"/>, so a sound log has none. But 0.4.0 has stored and merged pieces
/// whose names hide a wrong clock, so this checks the entries' own times, too.
/// </summary>
/// <param name="log">The log that has the moment, according to the names.</param>
/// <param name="moment">The moment.</param>
internal sealed class MomentCut(SoundLog log, DateTimeOffset moment)
{
    private readonly PieceName[] _pieces = [.. log.Readings.OfType<PieceName>()];
    private int _passed;
    private bool _hasPassed;   // Whether a piece proves that all further writes were acknowledged later.
    private ClockTrail _trail = log.FollowsDoubt ? new ClockTrail().AfterPiece(log.Readings[0].Time) : new();
    private (LogEntry Entry, DateTimeOffset From)? _stepBack;
    private LogIndex _lastBehind;   // The last entry whose time is still before that of the step's start.

    /// <summary>Call for each entry in order, until it returns false.</summary>
    /// <param name="entry">The entry.</param>
    /// <param name="piece">The piece that has it.</param>
    /// <exception cref="MomentInDoubtException">The entries' times contradict each other.</exception>
    public bool Includes(LogEntry entry, LogPiece piece)
    {
        if (entry.Index > log.Last) return false;
        if (entry.Index <= log.After || entry.Time is not { } time) return true;

        PassPiecesBefore(entry);
        var stepsBack = _trail.StepsBackAtEntry(time);
        if (time > moment && !_hasPassed) RefuseFastClock(entry, piece);
        if (time > moment || (stepsBack && _hasPassed)) return false;

        if (stepsBack) _stepBack ??= (entry, _trail.Latest);
        else if (_stepBack is var (back, from) && HasCaughtUp(time, from, from - back.Time!.Value))
            _stepBack = null;

        if (time < _stepBack?.From) _lastBehind = entry.Index;
        _trail = _trail.AfterEntry(time);
        return true;
    }

    /// <summary>Call after the last entry.</summary>
    /// <exception cref="MomentInDoubtException">The last entries may be those of a slow clock.</exception>
    public void Confirm()
    {
        if (_stepBack is not var (back, from)) return;

        var expiry = back.Time!.Value + DoubtAfter(from - back.Time.Value);
        var isOver = (_trail.Latest >= from && _trail.Latest > expiry)
            || _pieces.Any(piece => from <= piece.Time && piece.Time <= moment && ShowsEnd(piece));
        if (!isOver) throw Doubt(back, $"the log before it has {BackupCatalogue.Text(from)}");

        // A piece is dated before its last entries, and the clock may have gone back in between.
        bool ShowsEnd(PieceName piece) =>
            piece.Last.Term > back.Term || (piece.After >= _lastBehind && piece.Time > expiry);
    }

    private bool HasCaughtUp(DateTimeOffset time, DateTimeOffset from, TimeSpan step) =>
        time >= from && time - _trail.Latest >= step;

    private void PassPiecesBefore(LogEntry entry)
    {
        for (; _passed < _pieces.Length && _pieces[_passed].Last.Index < entry.Index; _passed++)
        {
            var time = _pieces[_passed].Time;
            _hasPassed |= time >= moment;
            if (_stepBack is null) _trail = _trail.AfterPiece(time);
        }
    }

    private void RefuseFastClock(LogEntry firstLater, LogPiece piece)
    {
        var ofEntries = piece.Entries
            .Where(entry => entry.Index > firstLater.Index && entry.Index <= log.Last)
            .Min(entry => entry.Time);
        var ofPieces = _pieces.Skip(_passed).Min(name => (DateTimeOffset?)name.Time);
        var trail = new ClockTrail(firstLater.Time!.Value);
        if (ofEntries is { } entry && trail.StepsBackAtEntry(entry)) throw Contradicted(entry);
        if (ofPieces is { } stored && trail.StepsBackAtPiece(stored)) throw Contradicted(stored);

        MomentInDoubtException Contradicted(DateTimeOffset earlier) =>
            Doubt(firstLater, $"the log after it has {BackupCatalogue.Text(earlier)}");
    }

    private MomentInDoubtException Doubt(LogEntry entry, string contradiction)
    {
        var sound =
            _pieces.LastOrDefault(piece => piece.Last.Index < entry.Index && piece.Time < moment)?.Time;
        return new MomentInDoubtException(
            $"A leader's clock was wrong: entry {entry.Index} has the time "
            + $"{BackupCatalogue.Text(entry.Time!.Value)}, and {contradiction}. So "
            + $"{BackupCatalogue.Text(moment)} has no clear place in the log. Restore to "
            + (sound >= log.From ? $"{BackupCatalogue.Text(sound!.Value)} or earlier, or to " : "")
            + "latest.");
    }
}
