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
/// <param name="Cut">The part of the log that has the moment; null to restore all of the log.</param>
internal sealed record RestorePlan(
    FullBackupName Full, IReadOnlyList<PieceName> Pieces, DateTimeOffset Moment, SoundLog? Cut);

/// <summary>What a target has of one group, according to a listing.</summary>
internal sealed class BackupCatalogue
{
    private static readonly TimeSpan Millisecond = TimeSpan.FromMilliseconds(1);

    private ClockTimeline? _clocks;
    private IReadOnlyList<SoundLog>? _soundLogs;

    /// <param name="group">The group.</param>
    /// <param name="listing">The objects; those of other groups are ignored.</param>
    public BackupCatalogue(GroupName group, IEnumerable<TargetObject> listing)
    {
        Group = group;
        string[] paths = [.. listing.Select(item => item.Name)];
        Histories =
        [
            .. from name in paths.Select(BackupName.Parse)
               where name is not null && name.Group == @group
               group name by name.History into objects
               orderby objects.Key.Number, objects.Key.Term, objects.Key.Founding.Value
               select new BackupHistory(objects.Key, [.. objects]),
        ];
        HasSuccessor = Head?.LastPiece?.RestoredMark is { } mark && paths.Contains(mark);
    }

    public GroupName Group { get; }

    /// <summary>The histories, each after those that it succeeds.</summary>
    public IReadOnlyList<BackupHistory> Histories { get; }

    /// <summary>
    /// The latest history, which may have no full backup yet; null if the target has nothing.
    /// </summary>
    public BackupHistory? Head => Histories.Count > 0 ? Histories[^1] : null;

    /// <summary>Whether a restored cluster has followed the latest history, and has begun none yet.</summary>
    public bool HasSuccessor { get; }

    /// <summary>What the order of the log proves about the leaders' clocks.</summary>
    public ClockTimeline Clocks => _clocks ??= new ClockTimeline(Histories);

    /// <summary>The parts of the log with sound times, in its order.</summary>
    public IReadOnlyList<SoundLog> SoundLogs => _soundLogs ??= [.. SoundLog.Of(Histories, Clocks)];

    /// <summary>The times to which a restore can go, in the order of the log.</summary>
    public IEnumerable<RestorableRange> Ranges => SoundLogs.SelectMany(RangesOf);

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
            + "new cluster runs, wait for its first backup. If it is lost, restore to a time. "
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
            .Select(name => name.Group).Distinct()];

    /// <summary>A time as messages show it.</summary>
    public static string Text(DateTimeOffset time) =>
        time.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);

    public BackupHistory? Find(HistoryId id) => Histories.FirstOrDefault(history => history.Id == id);

    /// <summary>Whether a restore gets as far as a piece, or to a later history.</summary>
    public bool Reaches(PieceName piece) => RestorableRuns.Any(run => run.History == piece.History
        ? run.Last.Index >= piece.Last.Index
        : run.History.Number > piece.History.Number);

    /// <summary>The last restorable moment that needs nothing after an entry; null if none.</summary>
    public DateTimeOffset? LastMomentUpTo(HistoryId history, LogIndex index) => (
        from log in SoundLogs
        where log.History.Id.Number <= history.Number
        let complete = log.History.Id == history ? log.CompleteAt(index) : log.Until
        from range in RangesOf(log)
        where range.From <= complete
        select range.Until < complete ? range.Until : complete).LastOrDefault();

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

        var log = SoundLogs.LastOrDefault(
            log => RangesOf(log).Any(range => range.From <= moment && moment <= range.Until));
        if (log is null) throw RefusalOf(moment);

        return
        [
            .. from full in log.Run.FullBackups.Reverse()
               where log.FirstMomentOf(full) <= moment
               select new RestorePlan(full, log.Run.PiecesAfter(full), moment, log),
        ];
    }

    /// <summary>The same for the end of the log. An earlier moment is never taken for it.</summary>
    /// <exception cref="UnusableBackupException">The end of the log is not restorable.</exception>
    public IReadOnlyList<RestorePlan> PlansForLatest()
    {
        var run = LatestRun ?? throw new UnusableBackupException(ProblemOfLatest!);
        return
        [
            .. from full in run.FullBackups.Reverse()
               select new RestorePlan(full, run.PiecesAfter(full), run.Pieces[^1].Time, Cut: null),
        ];
    }

    private IEnumerable<RestorableRange> RangesOf(SoundLog log)
    {
        if (log is not { From: { } from, Until: { } until }) yield break;

        foreach (var ambiguous in Clocks.Ambiguous.OrderBy(times => times.From))
        {
            if (ambiguous.Until < from || ambiguous.From > until) continue;
            if (from < ambiguous.From)
                yield return new(log.History.Id, log.Run, from, ambiguous.From - Millisecond);
            from = ambiguous.Until + Millisecond;
        }

        if (from <= until) yield return new(log.History.Id, log.Run, from, until);
    }

    private UnusableBackupException RefusalOf(DateTimeOffset moment)
    {
        var refusal = $"Group {Group} cannot be restored to {Text(moment)}.";
        var doubt = Clocks.Doubts.LastOrDefault(doubt => (doubt.From <= moment && !(doubt.Until < moment))
            || (doubt.Later.Time <= moment && moment <= doubt.Earlier.Time));
        if (doubt is null && Clocks.Ambiguous.Any(times => times.From <= moment && moment <= times.Until))
            doubt = Clocks.Doubts.MinBy(one => (one.Later.Time - moment).Duration());
        if (doubt is null) return new UnusableBackupException($"{refusal} {DescribeRanges()}");

        DateTimeOffset?[] nearest =
        [
            Ranges.Where(range => range.Until < moment).Max(range => (DateTimeOffset?)range.Until),
            Ranges.Where(range => range.From > moment).Min(range => (DateTimeOffset?)range.From),
        ];
        var choices = nearest.OfType<DateTimeOffset>().Select(Text).ToList();
        if (LatestRun is not null) choices.Add("latest");
        return new MomentInDoubtException(
            $"{refusal} {doubt.Facts} So that time has no clear place in the log. "
            + (choices.Count > 0
                ? $"The nearest sound moments are: {string.Join(", ", choices)}."
                : DescribeRanges()));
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

    private string Describe(BackupHistory history) =>
        $"{Group}/{history.Id} (last written {Text(history.LastWritten)})";
}
