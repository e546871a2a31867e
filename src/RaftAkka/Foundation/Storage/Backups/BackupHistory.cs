namespace RaftAkka.Backups;

/// <summary>The objects of one history in a listing.</summary>
internal sealed class BackupHistory
{
    private readonly HashSet<VerifiedName> _verified;

    /// <param name="id">The history.</param>
    /// <param name="objects">Its objects; at least one.</param>
    public BackupHistory(HistoryId id, IReadOnlyList<BackupName> objects)
    {
        (Id, Objects) = (id, objects);
        _verified = [.. objects.OfType<VerifiedName>()];
        FullBackups =
            [.. objects.OfType<FullBackupName>().OrderBy(full => full.Last.Index).ThenBy(full => full.Time)];
        Contradiction = FindContradiction(objects);
        Runs = [.. RunsOf(Uncovered(BeforeFork([.. objects.OfType<PieceName>()])))];
    }

    public HistoryId Id { get; }

    public IReadOnlyList<BackupName> Objects { get; }

    /// <summary>All full backups, oldest first, including those that no piece continues.</summary>
    public IReadOnlyList<FullBackupName> FullBackups { get; }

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
