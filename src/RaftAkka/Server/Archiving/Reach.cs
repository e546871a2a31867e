using RaftAkka.Backups;
using RaftAkka.Protocol.Membership;

namespace RaftAkka.Server.Archiving;

/// <summary>How far a restore gets with a cluster's backups, from a verified full backup.</summary>
/// <param name="Piece">The last piece that it can replay.</param>
/// <param name="Full">The last verified full backup before that.</param>
/// <param name="IsLatest">Whether <c>latest</c> restores that piece, so that later ones extend it.</param>
internal sealed record Reach(PieceName Piece, FullBackupName Full, bool IsLatest)
{
    /// <returns>Null if nothing of the cluster is restorable.</returns>
    public static Reach? Of(BackupCatalogue catalogue, FoundingId founding)
    {
        if (catalogue.Ambiguity is not null || catalogue.RestorableRuns.LastOrDefault(Counts) is not { } run)
            return null;

        return new Reach(run.Pieces[^1], Verified(run).Last(), ReferenceEquals(run, catalogue.LatestRun));

        bool Counts(LogRun one) => one.History.Founding == founding && Verified(one).Any();

        IEnumerable<FullBackupName> Verified(LogRun one) =>
            one.FullBackups.Where(catalogue.Find(one.History)!.IsVerified);
    }

    /// <summary>The reach with a piece that continues its log, as far as the caller knows.</summary>
    public Reach With(PieceName piece) =>
        IsLatest && piece.History == Piece.History && piece.Last.Index >= Piece.Last.Index
            ? this with { Piece = piece }
            : this;
}
