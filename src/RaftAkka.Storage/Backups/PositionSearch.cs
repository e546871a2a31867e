using RaftAkka.Protocol;
using RaftAkka.Targets;

namespace RaftAkka.Backups;

/// <summary>Finds the restorable positions that come closest to a goal, for refusals and warnings.</summary>
internal sealed class PositionSearch(
    IBackupTarget target, BackupCatalogue catalogue, CancellationToken cancellation)
{
    private const int EndsMax = 4;

    /// <summary>In the order of the log; empty if nothing is restorable.</summary>
    /// <exception cref="UnusableBackupException">The piece with a time is damaged.</exception>
    /// <exception cref="BackupTargetException">The target failed.</exception>
    public IReadOnlyList<BackupPosition> Near(RestoreGoal goal) => goal switch
    {
        RestoreGoal.Time(var time) when catalogue.Ranges.Any() => [.. Near(time).Distinct()],
        RestoreGoal.Position all when all.Of(catalogue.Group) is { } own && Near(own) is [_, ..] near => near,
        RestoreGoal.Latest when catalogue.LatestRun is { } run
            && NewerHistories.Find(target, catalogue, cancellation) is null => [run.Pieces[^1].Position],
        _ => Ends(),
    };

    /// <summary>The ends that were written last, the newest last.</summary>
    private IReadOnlyList<BackupPosition> Ends() =>
    [
        .. catalogue.Histories.OrderBy(history => history.LastWritten)
            .SelectMany(history => history.Spans.Select(span => history.PositionAt(span.Last)))
            .TakeLast(EndsMax),
    ];

    private List<BackupPosition> Near(BackupPosition position)
    {
        if (catalogue.Find(position.History) is not { } history) return [];

        var index = position.Index ?? history.End;
        if (history.Spans.Any(span => span.First <= index && index <= span.Last))
            return [history.PositionAt(index)];

        var before = history.Spans.Select(span => span.Last).Where(last => last < index).TakeLast(1);
        var after = history.Spans.Select(span => span.First).Where(first => first > index).Take(1);
        return [.. before.Concat(after).Select(history.PositionAt)];
    }

    private IEnumerable<BackupPosition> Near(DateTimeOffset time)
    {
        if (catalogue.Timeline.PlacesOf(time) is [_, ..] places)
            return places.Select(place => place.Run.PositionNear(IndexAt(time, place)));

        BackupPosition?[] around =
        [
            catalogue.Ranges.Where(range => range.Until < time).MaxBy(range => range.Until)?.Last,
            catalogue.Ranges.Where(range => range.From > time).MinBy(range => range.From)?.First,
        ];
        return around.OfType<BackupPosition>();
    }

    private LogIndex IndexAt(DateTimeOffset time, Stretch stretch)
    {
        var pieces = stretch.Run.Pieces
            .Where(piece => piece.Last.Index > stretch.After && piece.After < stretch.Last).ToList();

        // A piece may end with entries from after its own time, but not from after that of the next piece.
        // The last piece may have been dated after the next step.
        var earlier = pieces.SkipLast(1).TakeWhile(piece => ClockStep.GoesBack(time, piece.Time)).Count();
        var firstLater = pieces.Skip(earlier - 1).Where(piece => piece.HasEntries)
            .SelectMany(piece => BackupLog.ReadOrSuccessor(target, piece, piece.After, cancellation).Entries)
            .FirstOrDefault(entry => entry.Index > stretch.After && entry.Time > time);
        return firstLater?.Index <= stretch.Last ? firstLater.Index.Previous : stretch.Last;
    }
}
