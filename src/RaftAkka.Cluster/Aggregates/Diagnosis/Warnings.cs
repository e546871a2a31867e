using Akka.Event;
using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Telemetry;

namespace RaftAkka.Cluster.Aggregates.Diagnosis;

/// <summary>
/// Logs the warnings of one class of aggregates, and remembers the last of each kind for the health check.
/// One cause can meet thousands of requests, so a kind gets a few lines in each period. Thread-safe.
/// </summary>
internal sealed class Warnings(ILoggingAdapter log, WorkScheduler scheduler)
{
    private const int LinesMax = 5;

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan HealthMemory = TimeSpan.FromSeconds(60);

    private readonly Dictionary<LogId, Latest> _latest = [];
    private readonly HashSet<string> _nearLimit = [];

    public void Add(LogId id, string text, Exception? cause = null)
    {
        var now = scheduler.Now;
        Latest latest;
        lock (_latest)
            latest = _latest[id] = _latest.TryGetValue(id, out var last) && now - last.PeriodStart < Period
                ? new Latest(text, now, last.PeriodStart, last.Lines + 1)
                : new Latest(text, now, now, Lines: 1);

        if (latest.Lines < LinesMax) log.Warning(id, cause, "{0}", text);
        if (latest.Lines == LinesMax)
            log.Warning(id, cause, "{0} Further such warnings are left out for up to 10 s.", text);
    }

    /// <summary>Warns once of each subject that has passed half of its limit.</summary>
    /// <param name="subject">Begins the sentence, before the name.</param>
    /// <param name="name">The name of a command, a query or a message.</param>
    /// <param name="bytes">The size.</param>
    /// <param name="bytesMax">The limit.</param>
    public void CheckSize(string subject, string name, int bytes, int bytesMax)
    {
        if (bytes <= bytesMax / 2) return;

        bool isFirst;
        lock (_nearLimit) isFirst = _nearLimit.Add($"{subject} {name}");
        if (isFirst)
            log.Warning(
                LogId.ValueNearLimit,
                "{0} {1} has {2} bytes, and the limit is {3}. If it keeps growing, its calls will fail. Make "
                + "it smaller, for example with a summary or a page in place of a whole list.",
                subject, name, bytes, bytesMax);
    }

    /// <summary>The last warning of a kind, with its age; null if there was none within a minute.</summary>
    public string? FindRecent(LogId id)
    {
        lock (_latest)
            return _latest.TryGetValue(id, out var last) && scheduler.Now - last.Time is var age
                && age < HealthMemory
                ? $"{(int)age.TotalSeconds} s ago: {last.Text}"
                : null;
    }

    private readonly record struct Latest(string Text, TimeSpan Time, TimeSpan PeriodStart, int Lines);
}
