using System.Globalization;
using RaftAkka.Protocol;
using RaftAkka.Targets;

namespace RaftAkka.Backups;

/// <summary>A span of time to which a group can be restored, including both ends.</summary>
internal sealed record RestorableRange(
    HistoryId History, LogRun Run, DateTimeOffset From, DateTimeOffset Until);

/// <summary>
/// The objects that have the state of one moment. <see cref="BackupLog"/> reads the entries.
/// </summary>
/// <param name="Full">The full backup to begin with.</param>
/// <param name="Pieces">All pieces that follow it, also those after the moment.</param>
/// <param name="Moment">Every write that was acknowledged before this time is restored.</param>
/// <param name="Cut">The log ends before the first entry with a later time; null for all of the log.</param>
internal sealed record RestorePlan(
    FullBackupName Full, IReadOnlyList<PieceName> Pieces, DateTimeOffset Moment, DateTimeOffset? Cut);

/// <summary>What a target has of one group, according to a listing.</summary>
internal sealed class BackupCatalogue
{
    /// <param name="group">The group.</param>
    /// <param name="listing">The objects; those of other groups are ignored.</param>
    public BackupCatalogue(GroupName group, IEnumerable<TargetObject> listing)
    {
        Group = group;
        Histories =
        [
            .. from name in listing.Select(item => BackupName.Parse(item.Name))
               where name is not null && name.Group == @group
               group name by name.History into objects
               orderby objects.Key.Number, objects.Key.Term, objects.Key.Founding.Value
               select new BackupHistory(objects.Key, [.. objects]),
        ];
    }

    public GroupName Group { get; }

    /// <summary>The histories, each after those that it succeeds.</summary>
    public IReadOnlyList<BackupHistory> Histories { get; }

    /// <summary>
    /// The latest history, which may have no full backup yet; null if the target has nothing.
    /// </summary>
    public BackupHistory? Head => Histories.Count > 0 ? Histories[^1] : null;

    /// <summary>The restorable times, in the order of their histories.</summary>
    public IEnumerable<RestorableRange> Ranges =>
        from history in Histories
        from run in history.Runs
        where run.From <= run.Until
        select new RestorableRange(history.Id, run, run.From!.Value, run.Until);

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
            .Select(name => name.Group).Distinct()];

    /// <summary>A time as messages show it.</summary>
    public static string Text(DateTimeOffset time) =>
        time.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);

    public BackupHistory? Find(HistoryId id) => Histories.FirstOrDefault(history => history.Id == id);

    /// <summary>
    /// The ways to restore a moment, best first. All have the same state, so a later one helps if a full
    /// backup is damaged. Of two histories that have the moment, the later one counts.
    /// </summary>
    /// <exception cref="UnusableBackupException">
    /// The moment is not restorable, or the target is ambiguous.
    /// </exception>
    public IReadOnlyList<RestorePlan> PlansFor(DateTimeOffset moment)
    {
        if (Ambiguity is { } ambiguity) throw new UnusableBackupException(ambiguity);

        var range = Ranges.LastOrDefault(range => range.From <= moment && moment <= range.Until)
            ?? throw new UnusableBackupException(
                $"Group {Group} cannot be restored to {Text(moment)}. {DescribeRanges()}");
        return PlansIn(range.Run, moment, cut: moment);
    }

    /// <summary>The same for the last moment. An earlier moment is never taken for it.</summary>
    /// <exception cref="UnusableBackupException">The end of the log is not restorable.</exception>
    public IReadOnlyList<RestorePlan> PlansForLatest()
    {
        if (Ambiguity is { } ambiguity) throw new UnusableBackupException(ambiguity);
        if (Head is not { } head) throw new UnusableBackupException(DescribeRanges());
        if (head.Contradiction is var (one, other))
            throw new UnusableBackupException(
                $"Two clusters have written to one history: {one} contradicts {other}. {DescribeRanges()}");

        if (Ranges.LastOrDefault() is not { } range || range.History != head.Id
            || head.Objects.Any(name => name.Last.Index > range.Run.Last.Index))
            throw new UnusableBackupException(
                $"The end of {Describe(head)} cannot be restored: {DescribeGap(head)}. {DescribeRanges()}");

        // Within one cluster, a later time only shows that the clocks of two leaders differ.
        var later = Histories.FirstOrDefault(
            history => history.Id.Founding != head.Id.Founding && history.LastWritten > head.LastWritten);
        if (later is not null)
            throw new UnusableBackupException(
                $"{Describe(head)} succeeds {Describe(later)}, but that has a later time. Two clusters have "
                + $"written to the target, or a clock was wrong. Restore to a time, or move the wrong "
                + $"history out of the target. {DescribeRanges()}");
        return PlansIn(range.Run, range.Until, cut: null);
    }

    private static RestorePlan[] PlansIn(LogRun run, DateTimeOffset moment, DateTimeOffset? cut) =>
    [
        .. from full in run.FullBackups.Reverse()
           where full.Time <= moment
           select new RestorePlan(full, run.PiecesAfter(full), moment, cut),
    ];

    private static string DescribeGap(BackupHistory history) => history.Runs switch
    {
        _ when history.Objects.OfType<LaterFormatName>().LastOrDefault() is { } later =>
            $"{later} has the format of a later release, so restore with that release",
        [.., var before, { FullBackups: [] } last] =>
            $"the entries {before.Last.Index.Next} to {last.After} are missing",
        [{ FullBackups: [] }] => "it has no full backup",
        _ => "the log after its last full backup is missing",
    };

    private string Describe(BackupHistory history) =>
        $"{Group}/{history.Id} (last written {Text(history.LastWritten)})";

    private string DescribeRanges() => Ranges.Any()
        ? "These times are restorable: "
            + $"{string.Join(", ", Ranges.Select(range => $"{Text(range.From)} to {Text(range.Until)}"))}."
        : $"The target has no restorable backup of group {Group}.";
}
