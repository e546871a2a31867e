using System.Globalization;

namespace RaftAkka.Campaigns.Deploys;

/// <summary>Says that an instance of the singleton or of a daemon's worker was at work.</summary>
internal sealed record JobRecord(string Job, string Instance, int Copy, TimeSpan Time)
{
    /// <summary>Returns null for other lines of a copy's output.</summary>
    public static JobRecord? Parse(int copy, string line) =>
        line.Split(' ') is ["work", var job, var instance, var time]
        && long.TryParse(time, CultureInfo.InvariantCulture, out var ticks)
            ? new(job, instance, copy, new TimeSpan(ticks))
            : null;
}

/// <summary>The time from a copy's SIGSTOP to its SIGCONT.</summary>
internal sealed record CopyPause(int Copy, TimeSpan From, TimeSpan To);

/// <summary>Finds jobs that ran twice: the times from their instances' first to last work overlap.</summary>
internal sealed class JobJudge(IReadOnlyCollection<JobRecord> records, IReadOnlyCollection<CopyPause> pauses)
{
    /// <summary>
    /// No lease stops the timers of a process that wakes up before it notices the time. Only fencing tokens
    /// keep out that work, so it is counted, and is a violation only if it lasts longer than this.
    /// </summary>
    public static readonly TimeSpan WakingGrace = TimeSpan.FromSeconds(2);

    public static readonly string[] Jobs = ["singleton", "worker-0", "worker-1", "worker-2"];

    /// <summary>The work of a copy that had just woken up, after another instance had taken over.</summary>
    public IEnumerable<(JobRecord Record, TimeSpan AfterWaking)> LateWork()
    {
        var runs = Runs(records);
        return
            from record in records
            let pause = PauseBefore(record)
            where pause is not null && runs.Exists(run =>
                run.Job == record.Job && run.Copy != record.Copy
                && run.First > pause.From && run.First < record.Time)
            select (record, record.Time - pause.To);
    }

    public IEnumerable<string> Violations()
    {
        var runs = Runs(records.Where(record => PauseBefore(record) is null));
        return
            from earlier in runs.Index()
            from later in runs.Skip(earlier.Index + 1)
            where later.Job == earlier.Item.Job && later.First <= earlier.Item.Last
            let end = later.Last < earlier.Item.Last ? later.Last : earlier.Item.Last
            select $"{later.Job} ran twice, on copies {earlier.Item.Copy} and {later.Copy}, "
                + $"from {DeployClock.Show(later.First)} to {DeployClock.Show(end)}.";
    }

    /// <summary>The jobs without any work since that time. They would pass the other checks.</summary>
    public IEnumerable<string> IdleSince(TimeSpan time) =>
        Jobs.Except(records.Where(record => record.Time >= time).Select(record => record.Job));

    private static List<InstanceRun> Runs(IEnumerable<JobRecord> records) =>
    [
        .. records.GroupBy(record => (record.Job, record.Instance, record.Copy), record => record.Time)
            .Select(times => new InstanceRun(times.Key.Job, times.Key.Copy, times.Min(), times.Max()))
            .OrderBy(run => run.First),
    ];

    private CopyPause? PauseBefore(JobRecord record) => pauses.FirstOrDefault(pause =>
        pause.Copy == record.Copy && record.Time >= pause.To && record.Time <= pause.To + WakingGrace);

    private sealed record InstanceRun(string Job, int Copy, TimeSpan First, TimeSpan Last);
}
