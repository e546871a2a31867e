namespace RaftAkka.Backups;

/// <summary>Tells from a listing where a group's log has a time. It calls no clock right or wrong.</summary>
internal sealed class Timeline
{
    /// <param name="histories">The histories of a group, each after those that it succeeds.</param>
    public Timeline(IEnumerable<BackupHistory> histories)
    {
        List<Stretch> stretches = [];
        List<ClockStep> steps = [];
        foreach (var history in histories)
        {
            foreach (var run in history.Runs.Where(run => run.FullBackups.Count > 0))
            {
                var step = stretches is [.., var before] ? StepBetween(before, run.FullBackups[0]) : null;
                if (step is not null) steps.Add(step);
                stretches.AddRange(Stretch.Of(history, run, step));
            }

            steps.AddRange(history.Steps);
        }

        (Stretches, Steps) = (stretches, steps);
    }

    /// <summary>The parts of all runs that have a full backup, in the order of the log.</summary>
    public IReadOnlyList<Stretch> Stretches { get; }

    public IReadOnlyList<ClockStep> Steps { get; }

    public ClockStep? LargestStep => Steps.MaxBy(step => step.Size);

    /// <summary>The stretches in which the log has a time: none, one, or several after steps.</summary>
    public IReadOnlyList<Stretch> PlacesOf(DateTimeOffset time)
    {
        var passages = Passages(time);
        if (passages.Count > 1) return passages;

        // Two runs may overlap a little without a step, and then the later one counts.
        var place = Stretches.LastOrDefault(one => one.Has(time) && one.Step is null)
            ?? Stretches.FirstOrDefault(one => one.Has(time));
        if (place is null) return [];
        return place.Step is null || place == passages[0] ? [place] : [passages[0], place];
    }

    // Two histories of one cluster may have the same part of its log, and then also the same times.
    private static ClockStep? StepBetween(Stretch before, FullBackupName next)
    {
        var repeats = before.Run.History.Founding == next.History.Founding
            && next.Last.Term <= before.Run.Last.Term && next.Last.Index <= before.Last;
        return !repeats && ClockStep.GoesBack(before.Until, next.Time)
            ? new ClockStep(next.Group, next.History, next.Last, before.Until, next.Time)
            {
                FromHistory = before.Run.History,
            }
            : null;
    }

    // Where the log first reaches the time, and where it does so again after each fall below it.
    private List<Stretch> Passages(DateTimeOffset time)
    {
        List<Stretch> passages = [];
        var hasPassed = false;
        foreach (var stretch in Stretches)
        {
            if (stretch.Step is { } step && ClockStep.GoesBack(time, step.Time)) hasPassed = false;
            if (hasPassed || stretch.Until < time) continue;

            passages.Add(stretch);
            hasPassed = true;
        }

        // A slow clock may still be on its way to the time. Another cluster's log has simply ended before.
        if (!hasPassed && passages is [.., var last]
            && last.Run.History.Founding == Stretches[^1].Run.History.Founding)
            passages.Add(Stretches[^1]);
        return passages;
    }
}
