using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;
using RaftAkka.Targets;

namespace RaftAkka.Backups;

/// <summary>Reads the log in a backup target, and verifies that its pieces fit each other.</summary>
internal static class BackupLog
{
    /// <summary>A name that is later than a server's clock by more than this is of another clock.</summary>
    public static readonly TimeSpan ClockErrorMax = TimeSpan.FromSeconds(10);

    /// <exception cref="UnusableBackupException">The piece is damaged.</exception>
    /// <exception cref="BackupTargetException">The target failed, or lacks the piece.</exception>
    public static LogPiece ReadPiece(IBackupTarget target, PieceName name, CancellationToken cancellation) =>
        LogPiece.Decode(name, target.Get(name.Path, cancellation));

    /// <summary>A living cluster replaces small pieces by larger ones, also while they are read.</summary>
    public static LogPiece ReadOrSuccessor(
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

    /// <exception cref="UnusableBackupException">The piece is of another log.</exception>
    public static LogSlice EntriesAfter(LogPosition reached, LogPiece piece)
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
