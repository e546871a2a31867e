using RaftAkka.Protocol;

namespace RaftAkka.Backups;

/// <summary>
/// Pieces of one history that follow each other without a gap, and the full backups within them.
/// </summary>
/// <param name="Pieces">At least one piece, in order. They may overlap, but none covers another.</param>
/// <param name="FullBackups">The full backups that these pieces continue, oldest first.</param>
internal sealed record LogRun(IReadOnlyList<PieceName> Pieces, IReadOnlyList<FullBackupName> FullBackups)
{
    public LogIndex After => Pieces[0].After;

    public EntryId Last => Pieces[^1].Last;

    /// <summary>The first restorable moment; null without a full backup.</summary>
    public DateTimeOffset? From => FullBackups.Count > 0 ? FullBackups.Min(full => full.Time) : null;

    /// <summary>The last moment, which is restorable if there is a full backup.</summary>
    public DateTimeOffset Until => Pieces.Max(piece => piece.Time);

    /// <summary>
    /// The pieces that a restore needs after a full backup. The first one has or follows its end.
    /// </summary>
    public IReadOnlyList<PieceName> PiecesAfter(FullBackupName full) =>
        [.. Pieces.Where(piece => piece.Last.Index >= full.Last.Index)];
}
