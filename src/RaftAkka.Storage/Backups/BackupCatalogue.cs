using System.Globalization;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Targets;

namespace RaftAkka.Backups;

/// <summary>The times and positions of a <see cref="Stretch"/> that are restorable, with both ends.</summary>
internal sealed record RestorableRange(
    LogRun Run, DateTimeOffset From, DateTimeOffset Until, BackupPosition First, BackupPosition Last)
{
    public HistoryId History => Run.History;
}

/// <summary>The objects that have one state. A <see cref="PlanReader"/> reads the entries.</summary>
/// <param name="Full">The full backup to begin with.</param>
/// <param name="Pieces">All pieces that follow it, also those after the end.</param>
/// <param name="End">The last entry, unless the cut comes earlier.</param>
/// <param name="Moment">All writes that were acknowledged before it are restored; null if unknown.</param>
/// <param name="Cut">For a restore to a time, the part of the log that has the moment.</param>
internal sealed record RestorePlan(
    FullBackupName Full, IReadOnlyList<PieceName> Pieces, LogIndex End, DateTimeOffset? Moment = null,
    Stretch? Cut = null);

/// <summary>What a target has of one group, according to a listing.</summary>
internal sealed class BackupCatalogue
{
    private readonly string[] _paths;
    private Timeline? _timeline;

    /// <param name="group">The group.</param>
    /// <param name="listing">The objects; those of other groups are ignored.</param>
    public BackupCatalogue(GroupName group, IEnumerable<TargetObject> listing)
    {
        Group = group;
        _paths = [.. listing.Select(item => item.Name)];
        BackupName[] names =
            [.. _paths.Select(BackupName.Parse).OfType<BackupName>().Where(name => name.Group == group)];
        Notes = [.. names.OfType<ClockStep>()];
        Histories =
        [
            .. from name in names
               where name is not ClockStep
               group name by name.History into objects
               let id = objects.Key
               orderby id.Number, id.Term, id.Founding.Value
               select new BackupHistory(id, [.. objects], [.. Notes.Where(note => note.History == id)]),
        ];
        HasSuccessor = Head?.LastPiece is { } last && _paths.Contains(last.RestoredMark);
    }

    public GroupName Group { get; }

    /// <summary>The noted steps, also those whose history an older release has deleted.</summary>
    public IReadOnlyList<ClockStep> Notes { get; }

    /// <summary>The histories, each after those that it succeeds.</summary>
    public IReadOnlyList<BackupHistory> Histories { get; }

    /// <summary>
    /// The latest history, which may have no full backup yet; null if the target has nothing.
    /// </summary>
    public BackupHistory? Head => Histories.Count > 0 ? Histories[^1] : null;

    /// <summary>Whether a restored cluster has followed the latest history, and has begun none yet.</summary>
    public bool HasSuccessor { get; }

    public Timeline Timeline => _timeline ??= new Timeline(Histories);

    /// <summary>What a restore can reach, in the order of the log. After a step, times overlap.</summary>
    public IEnumerable<RestorableRange> Ranges =>
        from stretch in Timeline.Stretches
        where stretch.From <= stretch.Until
        let run = stretch.Run
        select new RestorableRange(
            run, stretch.From!.Value, stretch.Until, run.PositionNear(stretch.After),
            run.PositionNear(stretch.Last));

    /// <summary>The runs with a full backup, whatever the clocks say, in the order of the log.</summary>
    public IEnumerable<LogRun> RestorableRuns =>
        Histories.SelectMany(history => history.Runs).Where(run => run.FullBackups.Count > 0);

    /// <summary>The run whose end <c>latest</c> restores; null if that is refused.</summary>
    public LogRun? LatestRun => ProblemOfLatest is null ? Head!.Runs[^1] : null;

    /// <summary>Why <c>latest</c> is refused, in sentences; null if it is not. No clock has a say.</summary>
    public string? ProblemOfLatest => Ambiguity ?? Head switch
    {
        null => DescribeRanges(),
        { } head when HasSuccessor =>
            $"A restored cluster has followed {Describe(head)}, and has stored no backup yet. So that "
            + "history lacks the new cluster's writes, and may have some that the restore has undone. If the "
            + "new cluster runs, wait for its first backup. If it is lost, restore to a position. "
            + DescribeRanges(),
        { Contradiction: var (one, other) } =>
            $"Two clusters have written to one history: {one} contradicts {other}. {DescribeRanges()}",
        { Runs: [.., { FullBackups: [_, ..] } run] } head
            when head.Objects.All(name => name.Last.Index <= run.Last.Index) => null,
        var head =>
            $"The end of {Describe(head)} cannot be restored: {DescribeGap(head)}. {DescribeRanges()}",
    };

    /// <summary>
    /// Why it is unclear which history is the cluster's, in sentences; null if it is clear.
    /// </summary>
    public string? Ambiguity
    {
        get
        {
            if (Head is not { } head) return null;

            var rival = Histories.FirstOrDefault(history => history.Id.Founding != head.Id.Founding
                && (history.Id.Number == head.Id.Number
                    || !history.Id.Founding.IsRelatedTo(head.Id.Founding)));
            return rival is null
                ? null
                : $"The target has two histories of group {Group}, of which neither succeeds the other: "
                    + $"{Describe(rival)} and {Describe(head)}. Move the folder of the wrong one out of it.";
        }
    }

    /// <exception cref="BackupTargetException">The target failed.</exception>
    public static BackupCatalogue Read(
        IBackupTarget target, GroupName group, CancellationToken cancellation) =>
        new(group, target.List(BackupName.FolderOf(group), cancellation));

    /// <summary>The groups that have an object in a listing of a whole target.</summary>
    public static IReadOnlyList<GroupName> GroupsIn(IEnumerable<TargetObject> listing) =>
        [.. listing.Select(item => BackupName.Parse(item.Name)).OfType<BackupName>()
            .Where(name => name is not ClockStep).Select(name => name.Group).Distinct()];

    /// <summary>A time as messages show it.</summary>
    public static string Text(DateTimeOffset time) =>
        time.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);

    public BackupHistory? Find(HistoryId id) => Histories.FirstOrDefault(history => history.Id == id);

    /// <summary>Whether a restore gets as far as a piece, or to a later history.</summary>
    public bool Reaches(PieceName piece) => RestorableRuns.Any(run => run.History == piece.History
        ? run.Last.Index >= piece.Last.Index
        : run.History.Number > piece.History.Number);

    /// <summary>The empty object that says that another cluster has followed one in the target.</summary>
    public string SucceededNote(FoundingId founding) => $"{Group}/succeeded-{founding}";

    /// <summary>Whether a restored cluster has noted that it follows the cluster of a history.</summary>
    public bool IsSucceeded(BackupHistory history) => _paths.Contains(SucceededNote(history.Id.Founding));

    /// <summary>The same listing with further notes.</summary>
    public BackupCatalogue With(IEnumerable<ClockStep> steps) =>
        new(Group, _paths.Union(steps.Select(step => step.Path)).Select(path => new TargetObject(path)));

    public string Describe(BackupHistory history) =>
        $"{Group}/{history.Id} (last written {Text(history.LastWritten)})";

    public string DescribeRanges() => Ranges.Any()
        ? "These times are restorable: "
            + $"{string.Join(", ", Ranges.Select(range => $"{Text(range.From)} to {Text(range.Until)}"))}."
        : RestorableRuns.Any()
            ? $"No time of group {Group} is restorable."
            : $"The target has no restorable backup of group {Group}.";

    /// <summary>
    /// The ways to restore a moment, best first. All have the same state, so a later one helps if a full
    /// backup is damaged.
    /// </summary>
    /// <exception cref="UnusableBackupException">
    /// The moment is not restorable, or the target is ambiguous.
    /// </exception>
    public IReadOnlyList<RestorePlan> PlansFor(DateTimeOffset moment)
    {
        if (Ambiguity is { } ambiguity) throw new UnusableBackupException(ambiguity);

        RefuseRepeated(moment);
        if (Timeline.PlacesOf(moment) is not [var stretch])
            throw new UnusableBackupException(
                $"Group {Group} cannot be restored to {Text(moment)}. {DescribeRanges()}");

        // Whatever their names say, the earlier full backups have no write that this one lacks.
        var run = stretch.Run;
        var newest = run.FullBackups.Last(full => stretch.FirstMomentOf(full) <= moment);
        return
        [
            .. from full in run.FullBackups.Reverse().SkipWhile(full => full != newest)
               select new RestorePlan(full, run.PiecesAfter(full), run.Last.Index, moment, stretch),
        ];
    }

    /// <summary>The same for a position. No clock and no other history has a say.</summary>
    /// <exception cref="UnusableBackupException">The position is not restorable.</exception>
    public IReadOnlyList<RestorePlan> PlansFor(BackupPosition position)
    {
        var history = Find(position.History)
            ?? throw new UnusableBackupException($"The target has no history {Group}/{position.History}.");
        var end = position.Index ?? history.End;
        RestorePlan[] plans =
        [
            .. from run in history.Runs
               from full in run.FullBackups.Reverse()
               where full.Last.Index <= end && run.Has(end)
               select new RestorePlan(full, run.PiecesAfter(full), end),
            .. from full in history.LoneFullBackups
               where full.Last.Index == end
               select new RestorePlan(full, Pieces: [], end),
        ];
        return plans.Length > 0
            ? plans
            : throw new UnusableBackupException(
                $"{Describe(history)} has no full backup with an unbroken log up to entry {end}.");
    }

    /// <summary>The same for the end of the log. An earlier moment is never taken for it.</summary>
    /// <exception cref="UnusableBackupException">The end of the log is not restorable.</exception>
    public IReadOnlyList<RestorePlan> PlansForLatest()
    {
        var last = LatestRun?.Pieces[^1] ?? throw new UnusableBackupException(ProblemOfLatest!);
        return [.. PlansFor(last.Position).Select(plan => plan with { Moment = last.Time })];
    }

    /// <exception cref="UnusableBackupException">The log has the time more than once.</exception>
    public void RefuseRepeated(DateTimeOffset moment)
    {
        if (Timeline.PlacesOf(moment).Count <= 1) return;

        var step = Timeline.Steps.Where(step => step.Time <= moment).MaxBy(step => step.From);
        var has = step is { IsBetweenHistories: true } ? "may have" : "has";
        throw new UnusableBackupException(
            $"The log of group {Group} {has} the time {Text(moment)} more than once, so you must choose a "
            + $"position. {step?.Facts}");
    }

    private static string DescribeGap(BackupHistory history) => history.Runs switch
    {
        _ when history.Objects.OfType<LaterFormatName>().LastOrDefault() is { } later =>
            $"{later} has the format of a later release, so restore with that release",
        [.., var before, { FullBackups: [] } last] =>
            $"the entries {before.Last.Index.Next} to {last.After} are missing",
        [{ FullBackups: [] }] => "it has no full backup",
        _ => "the log after its last full backup is missing",
    };
}
