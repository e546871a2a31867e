using RaftAkka.Protocol;

namespace RaftAkka.Backups;

/// <summary>
/// Pieces of one history that follow each other without a gap, and the full backups within them.
/// </summary>
/// <param name="Pieces">At least one piece, in order. They may overlap, but none covers another.</param>
/// <param name="FullBackups">The full backups that these pieces continue, oldest first.</param>
internal sealed record LogRun(IReadOnlyList<PieceName> Pieces, IReadOnlyList<FullBackupName> FullBackups)
{
    public HistoryId History => Pieces[0].History;

    public LogIndex After => Pieces[0].After;

    public EntryId Last => Pieces[^1].Last;

    /// <summary>Whether the run leads from or to an entry.</summary>
    public bool Has(LogIndex index) => After <= index && index <= Last.Index;

    /// <summary>The position of an entry of the run, or else the first that can be restored.</summary>
    public BackupPosition PositionNear(LogIndex index)
    {
        var first = FullBackups[0].Position;
        return index > first.Index ? first with { Index = index } : first;
    }

    /// <summary>
    /// The pieces that a restore needs after a full backup. The first one has or follows its end.
    /// </summary>
    public IReadOnlyList<PieceName> PiecesAfter(FullBackupName full) =>
        [.. Pieces.Where(piece => piece.Last.Index >= full.Last.Index)];
}
