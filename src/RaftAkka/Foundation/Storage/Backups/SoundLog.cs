using RaftAkka.Protocol;

namespace RaftAkka.Backups;

/// <summary>A part of a run in which the times are sound, so that each moment has one place.</summary>
/// <param name="History">The run's history.</param>
/// <param name="Run">The run.</param>
/// <param name="Readings">At least one of the <see cref="ClockReadings"/>, in order.</param>
/// <param name="FollowsDoubt">Whether the log before the first reading has doubted times.</param>
internal sealed record SoundLog(
    BackupHistory History, LogRun Run, IReadOnlyList<BackupName> Readings, bool FollowsDoubt)
{
    /// <summary>The entries up to this one precede all moments here, whatever their own times are.</summary>
    public LogIndex After => FollowsDoubt ? Readings[0].Last.Index : LogIndex.Zero;

    /// <summary>The entries after this one follow all moments here.</summary>
    public LogIndex Last => Readings[^1].Last.Index;

    /// <summary>The first restorable moment; null without a full backup.</summary>
    public DateTimeOffset? From => Run.FullBackups.Min(FirstMomentOf);

    /// <summary>The last moment; only a piece proves that no earlier write is missing.</summary>
    public DateTimeOffset? Until => CompleteAt(Last);

    /// <summary>The last moment that needs no entry after an index; null if there is none.</summary>
    public DateTimeOffset? CompleteAt(LogIndex index) => Readings.OfType<PieceName>()
        .Where(piece => piece.Last.Index <= index).Max(piece => (DateTimeOffset?)piece.Time);

    /// <summary>Divides the runs of a group's histories where a clock is doubted.</summary>
    public static IEnumerable<SoundLog> Of(IEnumerable<BackupHistory> histories, ClockTimeline timeline) =>
        from history in histories
        from run in history.Runs
        from stretch in timeline.Stretches
        let readings = stretch.Where(name => name.History == history.Id && run.Has(name.Last.Index)).ToArray()
        where readings.Length > 0
        select new SoundLog(
            history, run, readings,
            FollowsDoubt: readings[0] == stretch[0] && !ReferenceEquals(stretch, timeline.Stretches[0]));

    /// <summary>
    /// The first moment that a full backup of the run can restore; null if there is none. Its place in the
    /// log counts before the time in its name.
    /// </summary>
    public DateTimeOffset? FirstMomentOf(FullBackupName full)
    {
        if (full.Last.Index > Last) return null;
        if (FollowsDoubt && full.Last.Index <= After && !Readings.Contains(full))
            return ClockReadings.FirstAfterDoubtedWrites(Readings)?.Time.AddMilliseconds(1);

        // The piece with its last entry is usually stored a little later. If it is much later, the backup's
        // time may be wrong, and that entry may have come while the piece was stored.
        var afterItsPiece = Readings.OfType<PieceName>()
            .Where(piece => piece.HasEntries && piece.Last == full.Last)
            .Where(piece => piece.Time - full.Time > ClockTrail.UploadMax)
            .Select(piece => piece.Time + ClockTrail.UploadMax);
        return Readings.Where(name => name.Last.Index < full.Last.Index).Append(full)
            .Select(name => name.Time).Concat(afterItsPiece).Max();
    }
}
