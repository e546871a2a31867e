using RaftAkka.Backups;
using RaftAkka.Protocol.Membership;

namespace RaftAkka.Server.Archiving;

/// <summary>How far a restore gets with a cluster's backups, from a verified full backup.</summary>
/// <param name="Piece">The last piece that it can replay.</param>
/// <param name="Full">The last verified full backup before that.</param>
/// <param name="IsLatest">Whether <c>latest</c> restores that piece, so that later ones extend it.</param>
/// <param name="Moment">The last time to which a restore can go; null if wrong clocks have left none.</param>
/// <param name="SoundUntil">
/// Up to which time later pieces advance the moment; null while the clock of the last piece is doubted.
/// </param>
internal sealed record Reach(
    PieceName Piece, FullBackupName Full, bool IsLatest, DateTimeOffset? Moment, DateTimeOffset? SoundUntil)
{
    /// <summary>Whether a piece has come from a clock that has gone back since the listing.</summary>
    public bool HasSteppedBack => SoundUntil is not null && Piece.Time < Moment - ClockReadings.Tolerance;

    /// <returns>Null if nothing of the cluster is restorable.</returns>
    public static Reach? Of(BackupCatalogue catalogue, FoundingId founding)
    {
        if (catalogue.Ambiguity is not null || catalogue.RestorableRuns.LastOrDefault(Counts) is not { } run)
            return null;

        var (piece, clocks) = (run.Pieces[^1], catalogue.Clocks);
        var moment = catalogue.Ranges.LastOrDefault(range => Counts(range.Run))?.Until;
        var isSound = moment >= piece.Time && clocks.Doubts.All(doubt => doubt.Until is not null);
        var soundUntil = clocks.Ambiguous.Where(times => times.From > moment)
            .Select(times => times.From.AddMilliseconds(-1)).DefaultIfEmpty(DateTimeOffset.MaxValue).Min();
        return new Reach(
            piece, Verified(run).Last(), ReferenceEquals(run, catalogue.LatestRun), moment,
            isSound ? soundUntil : null);

        bool Counts(LogRun one) => one.History.Founding == founding && Verified(one).Any();

        IEnumerable<FullBackupName> Verified(LogRun one) =>
            one.FullBackups.Where(catalogue.Find(one.History)!.IsVerified);
    }

    /// <summary>The reach with a piece that continues its log, as far as the caller knows.</summary>
    public Reach With(PieceName piece)
    {
        if (!IsLatest || piece.History != Piece.History || piece.Last.Index < Piece.Last.Index) return this;

        var isLater = piece.Time > Moment && piece.Time <= SoundUntil;
        return this with { Piece = piece, Moment = isLater ? piece.Time : Moment };
    }
}
