using RaftAkka.Targets;

namespace RaftAkka.Backups;

/// <summary>
/// Names the positions to which an operator can restore instead. Each has a part for every group of the
/// restore, so that it works as it is printed.
/// </summary>
/// <param name="target">The target.</param>
/// <param name="own">The group that the advice is about.</param>
/// <param name="others">The groups that are restored with it.</param>
/// <param name="cancellation">Ends the reads.</param>
internal sealed class RestoreAdvice(
    IBackupTarget target, BackupCatalogue own, IReadOnlyList<BackupCatalogue> others,
    CancellationToken cancellation)
{
    /// <summary>The way out of a goal that is refused, in a sentence.</summary>
    public string InsteadOf(RestoreGoal goal) => Searching(() => Near(own, goal) is [_, ..] near
        ? $"Run restore with {Options(near, goal)}{OrderOf(near)}."
        : WithoutGroup());

    /// <summary>The way round an object that is damaged or unreadable, in a sentence.</summary>
    public string Without(IReadOnlyList<BackupPosition> sound, RestoreGoal goal) => Searching(() =>
    {
        // A living cluster may have let backups expire while the restore was reading.
        var current = new RestoreAdvice(target, ListAgain(own), [.. others.Select(ListAgain)], cancellation);
        var left = sound.Where(current.IsRestorable).ToList();
        if (left.Count > 0) return $"To do without it, run restore with {current.Options(left, goal)}.";

        return sound.Count > 0 ? current.InsteadOf(goal) : WithoutGroup();
    });

    /// <summary>The positions that lie a step before and after a time, in a sentence.</summary>
    public string Around(DateTimeOffset time, ClockStep step) => Searching(() =>
    {
        // The clocks differ by more than the step, because time has passed between their two readings.
        var distance = step.Size + ClockStep.Tolerance;
        var (before, after) = (new RestoreGoal.Time(time - distance), new RestoreGoal.Time(time + distance));
        BackupCatalogue[] all = [own, .. others];
        var earlier = BackupPosition.Join(all.SelectMany(group => Near(group, before).Take(1)));
        var later = BackupPosition.Join(all.SelectMany(group => Near(group, after).TakeLast(1)));
        return $"As far as the backups reach, --to {earlier} ends {distance.TotalSeconds:F0} s earlier, and "
            + $"--to {later} that much later.";
    });

    // Only the positions of one history have a known order.
    private static string OrderOf(IReadOnlyList<BackupPosition> choices)
    {
        if (choices.Count == 1) return "";

        var isInOrder = choices.Zip(choices.Skip(1))
            .All(pair => pair.First.History == pair.Second.History && pair.First.Index < pair.Second.Index);
        return isInOrder ? " (the earliest comes first)" : " ('backups list' shows the times)";
    }

    private BackupCatalogue ListAgain(BackupCatalogue group)
    {
        try
        {
            return BackupCatalogue.Read(target, group.Group, cancellation);
        }
        catch (BackupTargetException)
        {
            return group;   // A failed listing does not show that anything has expired.
        }
    }

    private bool IsRestorable(BackupPosition position) =>
        Near(own, new RestoreGoal.Position([position])).Contains(position);

    private string WithoutGroup() => others.Count == 0
        ? "No other position is restorable."
        : $"To do without group {own.Group}, run restore with "
            + $"{string.Join(", and with ", others.Select(group => $"--group {group.Group}"))}.";

    // The other groups stay as close to the goal as they can. If they have a choice, they make the same one.
    private string Options(IReadOnlyList<BackupPosition> choices, RestoreGoal goal)
    {
        var ofOthers = others.Select(group => Near(group, goal)).ToList();
        if (ofOthers.Exists(near => near.Count == 0))
            return string.Join(" or ", choices.Select(choice => $"--group {own.Group} --to {choice}"));

        return string.Join(" or ", choices.Select((choice, rank) =>
        {
            var fromEnd = choices.Count - rank;
            var rest = ofOthers.Select(near => near[Math.Max(0, near.Count - fromEnd)]);
            return $"--to {BackupPosition.Join(rest.Append(choice))}";
        }));
    }

    private IReadOnlyList<BackupPosition> Near(BackupCatalogue group, RestoreGoal goal) =>
        new PositionSearch(target, group, cancellation).Near(goal);

    // A failure of the search must not replace the refusal, or fail a restore that is done.
    private static string Searching(Func<string> advice)
    {
        try
        {
            return advice();
        }
        catch (Exception e) when (e is UnusableBackupException or BackupTargetException)
        {
            return $"The search for positions has failed: {e.Message} Run 'backups list' to choose one.";
        }
    }
}
