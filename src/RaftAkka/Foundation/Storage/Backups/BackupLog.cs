using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;
using RaftAkka.Targets;

namespace RaftAkka.Backups;

/// <summary>Reads the log in a backup target, and verifies that its pieces fit each other.</summary>
internal static class BackupLog
{
    /// <summary>A name that is later than a server's clock by more than this is of another clock.</summary>
    public static readonly TimeSpan ClockErrorMax = TimeSpan.FromSeconds(10);

    /// <summary>
    /// The entries after a plan's full backup, up to its cut. One piece is in memory at a time.
    /// </summary>
    /// <exception cref="UnusableBackupException">A piece is damaged, missing, or of another log.</exception>
    /// <exception cref="BackupTargetException">The target failed.</exception>
    public static IEnumerable<LogEntry> Read(
        IBackupTarget target, RestorePlan plan, CancellationToken cancellation)
    {
        var cut = plan.Cut is { } log ? new MomentCut(log, plan.Moment) : null;
        foreach (var (entry, piece) in EntriesOf(target, plan, cancellation))
        {
            if (cut?.Includes(entry, piece) == false) break;
            yield return entry;
        }

        cut?.Confirm();
    }

    /// <exception cref="UnusableBackupException">The piece is damaged.</exception>
    /// <exception cref="BackupTargetException">The target failed, or lacks the piece.</exception>
    public static LogPiece ReadPiece(IBackupTarget target, PieceName name, CancellationToken cancellation) =>
        LogPiece.Decode(name, target.Get(name.Path, cancellation));

    private static IEnumerable<(LogEntry, LogPiece)> EntriesOf(
        IBackupTarget target, RestorePlan plan, CancellationToken cancellation)
    {
        var reached = new LogPosition(plan.Full.Last, Checksum: 0);
        var end = plan.Pieces[^1].Last.Index;
        foreach (var name in plan.Pieces)
        {
            while (reached.Id.Index < name.Last.Index)
            {
                LogPiece piece;
                LogSlice entries;
                try
                {
                    piece = ReadOrSuccessor(target, name, reached.Id.Index, cancellation);
                    entries = EntriesAfter(reached, piece);
                }
                catch (UnusableBackupException) when (plan.Moment <= plan.Cut?.CompleteAt(reached.Id.Index))
                {
                    yield break;   // Its writes were acknowledged after the moment.
                }

                foreach (var entry in entries.TakeWhile(entry => entry.Index <= end))
                    yield return (entry, piece);

                reached = piece.End;
            }
        }
    }

    // A living cluster replaces small pieces by larger ones, also while its backups are being read.
    private static LogPiece ReadOrSuccessor(
        IBackupTarget target, PieceName name, LogIndex after, CancellationToken cancellation)
    {
        try
        {
            return ReadPiece(target, name, cancellation);
        }
        catch (BackupTargetException missing) when (missing.IsNotFound)
        {
            var successor = BackupCatalogue.Read(target, name.Group, cancellation).Find(name.History)?.Runs
                .SelectMany(run => run.Pieces)
                .LastOrDefault(piece => piece.After <= after && after < piece.Last.Index && piece != name);
            return successor is null
                ? throw new UnusableBackupException(
                    $"The object {name} has been deleted since it was listed.")
                : ReadPiece(target, successor, cancellation);
        }
    }

    private static LogSlice EntriesAfter(LogPosition reached, LogPiece piece)
    {
        var known = (int)(reached.Id.Index.Value - piece.After.Id.Index.Value);
        var same = known == 0 ? piece.After : LogPosition.Of(piece.Entries[known - 1]);
        return same.Matches(reached)
            ? piece.Entries.From(known)
            : throw new UnusableBackupException(
                $"The object {piece.Name} has another entry {reached.Id.Index} than the object before it, "
                + "so two clusters have written to this history.");
    }
}
