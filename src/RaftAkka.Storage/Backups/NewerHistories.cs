using RaftAkka.Protocol.Membership;
using RaftAkka.Targets;

namespace RaftAkka.Backups;

/// <summary>
/// Each target numbers its histories anew. So after objects were copied from another target, the highest
/// number need not be the newest log.
/// </summary>
internal static class NewerHistories
{
    /// <summary>A history that may be newer than the last one; null if there is none.</summary>
    /// <exception cref="BackupTargetException">The target failed.</exception>
    public static BackupHistory? Find(
        IBackupTarget target, BackupCatalogue catalogue, CancellationToken cancellation)
    {
        var head = catalogue.Head!;
        return catalogue.Histories.SkipLast(1).LastOrDefault(MayBeNewer);

        bool MayBeNewer(BackupHistory other)
        {
            var isDatedLater = other.LastWritten > head.LastWritten;
            if (other.Id.Founding != head.Id.Founding)
                return isDatedLater && !catalogue.IsSucceeded(other);

            var reachesFurther = EndOf(other).CompareTo(EndOf(head)) > 0;
            if (!reachesFurther && !isDatedLater) return false;

            // A forced recovery may shorten the log, and only the content of a piece tells of it.
            return (TokensOf(other), TokensOf(head)) is ({ } others, { } heads) && others != heads
                ? others.IsLaterThan(heads)
                : reachesFurther;
        }

        TokenOffset? TokensOf(BackupHistory history) =>
            HistoryEnd.Read(target, history, cancellation)?.Piece.Tokens;
    }

    private static (long Term, long Index) EndOf(BackupHistory history) =>
        history.Objects.Max(name => (name.Last.Term.Value, name.Last.Index.Value));
}
