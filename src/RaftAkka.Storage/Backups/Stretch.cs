using RaftAkka.Protocol;

namespace RaftAkka.Backups;

/// <summary>A part of a run in which the time never goes back. With right clocks, that is the run.</summary>
internal sealed class Stretch
{
    private readonly ClockStep? _opening;
    private readonly ClockStep[] _later;
    private readonly PieceName[] _pieces;

    private Stretch(BackupHistory history, LogRun run, ClockStep? opening, ClockStep[] later)
    {
        (Run, _opening, _later) = (run, opening, later);
        After = opening?.Last.Index ?? run.After;
        Last = later is [var closing, ..] ? closing.Last.Index : run.Last.Index;

        var first = opening is null ? After : After.Next;
        _pieces = [.. history.Pieces.Where(piece => first <= piece.Last.Index && piece.Last.Index <= Last)];
        DateTimeOffset?[] times = [opening?.Time, CompleteAt(Last), later.FirstOrDefault()?.From];
        Until = times.Max()!.Value;
        From = run.FullBackups.Min(FirstMomentOf);
    }

    public LogRun Run { get; }

    public LogIndex After { get; }

    public LogIndex Last { get; }

    /// <summary>The first restorable time; null if the run's first full backup comes later.</summary>
    public DateTimeOffset? From { get; }

    public DateTimeOffset Until { get; }

    /// <summary>The step within its run with which it begins, or that from the run before.</summary>
    public ClockStep? Step { get; private init; }

    /// <summary>Divides a run at its steps.</summary>
    public static IEnumerable<Stretch> Of(BackupHistory history, LogRun run, ClockStep? stepToRun)
    {
        ClockStep[] steps = [.. history.Steps.Where(step => run.Has(step.Last.Index))];
        yield return new Stretch(history, run, opening: null, steps) { Step = stepToRun };
        for (var i = 0; i < steps.Length; i++)
            yield return new Stretch(history, run, steps[i], steps[(i + 1)..]) { Step = steps[i] };
    }

    public bool Has(DateTimeOffset time) => From <= time && time <= Until;

    /// <summary>The last time that needs no entry after an index; null if there is none.</summary>
    public DateTimeOffset? CompleteAt(LogIndex index) =>
        _pieces.Where(piece => piece.Last.Index <= index).Max(piece => (DateTimeOffset?)piece.Time);

    /// <summary>The first time here that a full backup can restore; null if there is none.</summary>
    public DateTimeOffset? FirstMomentOf(FullBackupName full)
    {
        var index = full.Last.Index;
        if (index > Last) return null;
        if (_opening is not null && index <= After) return _opening.Time;

        // A full backup is dated some time after its last entry, and the clock may have gone back in between.
        var mayBeDatedBack = _later.Any(step => !ClockStep.GoesBack(step.Time, full.Time));
        var byLog = mayBeDatedBack
            ? _pieces.FirstOrDefault(one => index < one.Last.Index && one.Last.Index < Last)?.Time ?? Until
            : CompleteAt(index.Previous);
        return byLog > full.Time ? byLog : full.Time;
    }
}
