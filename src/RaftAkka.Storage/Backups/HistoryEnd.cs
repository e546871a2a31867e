using RaftAkka.Protocol.Entries;
using RaftAkka.Targets;

namespace RaftAkka.Backups;

/// <summary>The last piece of a history that is not known to be damaged. It tells who wrote there.</summary>
/// <param name="Piece">
/// The piece. If it is unreadable, it may well be sound, so it still ends the history: this then has the last
/// entry from its name, and the header of the piece before.
/// </param>
/// <param name="ReadFailure">Why the piece is unreadable; null if it was read.</param>
internal sealed record HistoryEnd(LogPiece Piece, BackupTargetException? ReadFailure)
{
    private const int UnreadableMax = 3;

    /// <returns>Null if all pieces are damaged.</returns>
    /// <exception cref="BackupTargetException">None of the last pieces is readable.</exception>
    public static HistoryEnd? Read(
        IBackupTarget target, BackupHistory history, CancellationToken cancellation)
    {
        List<(PieceName Name, BackupTargetException Failure)> unreadable = [];
        foreach (var name in history.Runs.SelectMany(run => run.Pieces).Reverse())
        {
            try
            {
                var piece = BackupLog.ReadPiece(target, name, cancellation);
                if (unreadable is not [var (last, failure), ..]) return new HistoryEnd(piece, null);

                var end = new LogPosition(last.Last, Checksum: 0);
                return new(piece with { Name = last, After = end, Entries = LogSlice.Empty }, failure);
            }
            catch (UnusableBackupException)
            {
                // An earlier piece tells the addresses.
            }
            catch (BackupTargetException failure) when (!failure.IsNotFound)
            {
                unreadable.Add((name, failure));
                if (unreadable.Count == UnreadableMax) break;
            }
        }

        return unreadable.Count == 0 ? null : throw unreadable[0].Failure;
    }
}
