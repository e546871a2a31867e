namespace RaftAkka.Backups;

/// <summary>
/// The names of a target as readings of the leaders' clocks, in the order of the log. With right clocks,
/// their times never fall.
/// </summary>
internal static class ClockReadings
{
    /// <summary>Times that fall by no more than this prove no wrong clock.</summary>
    public static readonly TimeSpan Tolerance = TimeSpan.FromSeconds(2);

    /// <summary>Pruning keeps a reading of each day, so a running leader leaves no longer gap.</summary>
    public static readonly TimeSpan GapMax = TimeSpan.FromHours(25);

    private static readonly TimeSpan DoubtMax = TimeSpan.FromHours(1);

    /// <summary>The readings of a group's histories, each after those that it succeeds.</summary>
    public static BackupName[] Of(IEnumerable<BackupHistory> histories)
    {
        List<BackupName> readings = [];
        foreach (var history in histories) readings.AddRange(Of(history, readings.LastOrDefault()));
        return [.. readings];
    }

    /// <summary>
    /// Whether two readings may be of different clocks, or the clock has jumped. The time between two other
    /// readings has really passed, as far as names can tell: the pieces in between were merged.
    /// </summary>
    public static bool IsBreak(BackupName before, BackupName after) =>
        before.History != after.History || before.Last.Term != after.Last.Term
        || after.Time - before.Time > GapMax;

    /// <summary>
    /// How long a clock is doubted after a step back, unless the log shows earlier that it was set right. It
    /// may as well be the right one, so the doubt must end. By then, <c>status</c> has long shown the step.
    /// </summary>
    public static TimeSpan DoubtAfter(TimeSpan step) => step < DoubtMax / 60 ? 60 * step : DoubtMax;

    /// <summary>
    /// Of the sound readings after a doubt, the first that proves the doubted writes to be in the past, from
    /// the millisecond after its time on; null if there is none yet. The very first piece does not: writes
    /// go on between a piece's time and its end.
    /// </summary>
    public static BackupName? FirstAfterDoubtedWrites(IReadOnlyList<BackupName> readings) =>
        readings.FirstOrDefault(name => name is FullBackupName || name.Time > readings[0].Time);

    // The readings of one history, up to a contradiction. They follow the previous reading, if there is one.
    private static BackupName[] Of(BackupHistory history, BackupName? previous)
    {
        var end = history.LastPiece?.Last.Index;
        var pieces = InOrder(history.Objects.OfType<PieceName>().Where(piece => piece.Last.Index <= end))
            .SkipWhile(piece => previous is not null && Repeats(history, piece, previous)).ToArray();
        var fullBackups =
            history.FullBackups.Where(full => full.Last.Index <= end && IsInPlace(full, pieces));
        var readings = InOrder<BackupName>([.. pieces, .. fullBackups]);

        // The restorable times begin with the oldest full backup. If that is out of place, and the first
        // piece is much later, a clock may have jumped in between. So that gap has to show.
        var hidesGap = history.FullBackups is [var oldest, ..] && readings is [PieceName first, ..]
            && oldest.Last.Index <= first.Last.Index && first.Time - oldest.Time > Tolerance;
        return hidesGap ? [history.FullBackups[0], .. readings] : readings;
    }

    // A deposed leader may store the first piece of a new history long after its successor has continued the
    // previous one. The new history then repeats a part of the log, with that part's times. A forced recovery
    // looks alike, so the readings count again from the first full backup on, where restores can begin.
    private static bool Repeats(BackupHistory history, PieceName piece, BackupName previous) =>
        history.Id.Founding == previous.History.Founding && piece.Time < previous.Time
        && piece.Last.Index <= previous.Last.Index && piece.Last.Term <= previous.Last.Term
        && history.FullBackups.All(full => piece.Last.Index < full.Last.Index);

    // The readings of an idle log have one index, and follow the piece that has brought its entry.
    private static T[] InOrder<T>(IEnumerable<T> names) where T : BackupName =>
    [
        .. names.OrderBy(name => name.Last.Index).ThenBy(name => name is not PieceName { HasEntries: true })
            .ThenBy(name => name.Time),
    ];

    // A full backup is dated when its snapshot is written. The log may have gone on by then, and the piece
    // with the snapshot's last entry may be stored later.
    private static bool IsInPlace(FullBackupName full, PieceName[] pieces) =>
        !(pieces.FirstOrDefault(piece => piece.Last.Index > full.Last.Index)?.Time < full.Time)
        && !pieces.Any(piece => piece.HasEntries && piece.Last == full.Last && piece.Time > full.Time);
}
