using RaftAkka.Protocol;

namespace RaftAkka.Backups;

/// <summary>The objects of one history in a listing.</summary>
internal sealed class BackupHistory
{
    private readonly HashSet<VerifiedName> _verified;

    /// <param name="id">The history.</param>
    /// <param name="objects">Its objects; at least one.</param>
    /// <param name="notes">Its noted steps.</param>
    public BackupHistory(HistoryId id, IReadOnlyList<BackupName> objects, IReadOnlyList<ClockStep> notes)
    {
        (Id, Objects) = (id, objects);
        _verified = [.. objects.OfType<VerifiedName>()];
        FullBackups =
            [.. objects.OfType<FullBackupName>().OrderBy(full => full.Last.Index).ThenBy(full => full.Time)];
        Contradiction = FindContradiction(objects);

        // The pieces of an idle log have one index, and follow the piece that has brought its entry.
        Pieces =
        [
            .. BeforeFork([.. objects.OfType<PieceName>()]).OrderBy(piece => piece.Last.Index)
                .ThenBy(piece => !piece.HasEntries).ThenBy(piece => piece.Time),
        ];
        Runs = [.. RunsOf(Uncovered(Pieces))];
        UnnotedSteps = [.. StepsInNames(notes)];
        Steps =
        [
            .. notes.Concat(UnnotedSteps).GroupBy(step => step.Last.Index).OrderBy(same => same.Key)
                .Select(same => same.MinBy(step => step.Time)! with { From = same.Max(step => step.From) }),
        ];
    }

    public HistoryId Id { get; }

    public IReadOnlyList<BackupName> Objects { get; }

    /// <summary>All full backups, oldest first, including those that no piece continues.</summary>
    public IReadOnlyList<FullBackupName> FullBackups { get; }

    /// <summary>All pieces up to a contradiction, in order, including those that others cover.</summary>
    public IReadOnlyList<PieceName> Pieces { get; }

    /// <summary>Where its time goes back, in the order of the log.</summary>
    public IReadOnlyList<ClockStep> Steps { get; }

    /// <summary>The steps that only the names of pieces show, as in the backups of older releases.</summary>
    public IReadOnlyList<ClockStep> UnnotedSteps { get; }

    /// <summary>The log up to a contradiction, in order. Between two runs, objects are missing.</summary>
    public IReadOnlyList<LogRun> Runs { get; }

    /// <summary>
    /// Two objects that cannot be of one log, because two clusters have written; null if none.
    /// </summary>
    public (BackupName One, BackupName Other)? Contradiction { get; }

    /// <summary>The latest time in a name, so that a slow clock makes no living cluster look old.</summary>
    public DateTimeOffset LastWritten => Objects.Max(name => name.Time);

    /// <summary>The piece with the end of the log; null if there are no pieces.</summary>
    public PieceName? LastPiece => Runs.Count > 0 ? Runs[^1].Pieces[^1] : null;

    /// <summary>The last entry of any object.</summary>
    public LogIndex End => Objects.Max(name => name.Last.Index);

    /// <summary>The full backups that no piece continues. Each restores only its own position.</summary>
    public IEnumerable<FullBackupName> LoneFullBackups =>
        Contradiction is null ? FullBackups.Except(Runs.SelectMany(run => run.FullBackups)) : [];

    /// <summary>The restorable positions, in order.</summary>
    public IEnumerable<(LogIndex First, LogIndex Last)> Spans => Runs.Where(run => run.FullBackups.Count > 0)
        .Select(run => (run.FullBackups[0].Last.Index, run.Last.Index))
        .Union(LoneFullBackups.Select(full => (full.Last.Index, full.Last.Index))).Order();

    public BackupPosition PositionAt(LogIndex index) => new(Objects[0].Group, Id, index);

    public bool IsVerified(FullBackupName full) => _verified.Contains(full.Verified);

    // A piece is covered by one that has all its entries and no earlier time. Times are compared only at the
    // same last entry, because the clocks of two leaders may differ.
    private static IEnumerable<PieceName> Uncovered(IEnumerable<PieceName> pieces)
    {
        PieceName? furthest = null;
        foreach (var piece in pieces.OrderBy(piece => piece.After).ThenByDescending(piece => piece.Last.Index)
            .ThenByDescending(piece => piece.Time))
        {
            var addsNothing = furthest is not null && (piece.Last.Index < furthest.Last.Index
                || (piece.Last.Index == furthest.Last.Index && piece.Time <= furthest.Time));
            if (!addsNothing) yield return furthest = piece;
        }
    }

    // In one log, terms never fall, and an index has one term.
    private static (BackupName, BackupName)? FindContradiction(IEnumerable<BackupName> objects)
    {
        var ordered =
            objects.OrderBy(name => name.Last.Index).ThenByDescending(name => name.Last.Term).ToArray();
        foreach (var (earlier, later) in ordered.Zip(ordered.Skip(1)))
            if (later.Last.Term < earlier.Last.Term) return (earlier, later);
        return null;
    }

    private IEnumerable<ClockStep> StepsInNames(IReadOnlyList<ClockStep> notes)
    {
        var finder = new StepFinder(Objects[0].Group, Id);
        foreach (var piece in Pieces)
        {
            if (finder.OnTime(piece.Last, piece.Time) is not { } step) continue;

            var between = notes
                .Where(note => step.Last.Index <= note.Last.Index && note.Last.Index <= piece.Last.Index)
                .ToList();
            var isNoted = between.Exists(note => !ClockStep.GoesBack(step.From, note.From))
                && between.Exists(note => !ClockStep.GoesBack(note.Time, step.Time));
            if (!isNoted) yield return step;
        }
    }

    // The cluster with the higher term has found the piece before its first one in its own log.
    private IEnumerable<PieceName> BeforeFork(PieceName[] pieces)
    {
        if (Contradiction is not var (_, lower)) return pieces;

        var shared = Objects.Where(name => name.Last.Term > lower.Last.Term)
            .Min(name => name is PieceName piece ? piece.After : name.Last.Index.Previous);
        return pieces.Where(piece => piece.Last.Index <= shared);
    }

    private IEnumerable<LogRun> RunsOf(IEnumerable<PieceName> pieces)
    {
        List<PieceName> run = [];
        foreach (var piece in pieces)
        {
            if (run.Count > 0 && piece.After > run[^1].Last.Index)
            {
                yield return RunOf(run);
                run = [];
            }

            run.Add(piece);
        }

        if (run.Count > 0) yield return RunOf(run);
    }

    private LogRun RunOf(List<PieceName> pieces)
    {
        var (after, last) = (pieces[0].After, pieces[^1].Last.Index);
        var within = FullBackups.Where(full => after <= full.Last.Index && full.Last.Index <= last);
        return new LogRun(pieces, [.. within]);
    }
}
