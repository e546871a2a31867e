using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Views;

namespace RaftAkka.Persistence.Queries;

/// <summary>A journal's tables on the live page. They contain no id, key, exception or payload.</summary>
/// <param name="Overdue">The number of overdue messages and reminders.</param>
/// <param name="IsOverdueExact">False if there may be more.</param>
/// <param name="Projections">All projections.</param>
/// <param name="Views">The copies of the views.</param>
/// <param name="Limits">What the survey may have missed.</param>
internal sealed record JournalPanels(
    long Overdue, bool IsOverdueExact, IReadOnlyList<JournalPanels.Projection> Projections,
    IReadOnlyList<JournalPanels.View> Views, IReadOnlyList<string> Limits)
{
    // Limits the table, because the journal keeps the reports of up to a thousand stopped copies per view.
    private const int CopiesMax = 50;

    /// <summary>The number of failing messages and reminders, on a page that lists them.</summary>
    public long Failing { get; init; }

    /// <summary>The number of parked messages and reminders.</summary>
    public long Parked { get; init; }

    /// <summary>Whether the deliveries to any class are paused.</summary>
    public bool IsPaused { get; init; }

    public static JournalPanels Of(JournalSurvey survey) => new(
        survey.Overdue.Queues.Sum(queue => queue.Count), survey.Overdue.IsComplete,
        [.. survey.Projections.Select(one =>
            new Projection(one.Name, StateOf(one), (long)one.Lag.TotalSeconds, one.Offset, one.Skipped))],
        [.. survey.Views.OrderByDescending(copy => copy.Report.Time).Take(CopiesMax)
            .Select(copy => ViewOf(copy, survey.At) with { Skipped = SkipsOf(copy.View, survey) })
            .OrderBy(view => view.Name, StringComparer.Ordinal)
            .ThenBy(view => view.Instance, StringComparer.Ordinal)],
        [.. survey.Limits()])
    {
        Parked = survey.Deliveries.Queues.Sum(queue => queue.Parked),
        IsPaused = !survey.Deliveries.Pauses.IsEmpty,
    };

    public static string StateOf(ProjectionStatus status) =>
        status.IsPaused ? "paused"
        : status.Failures.Count > 0 ? "failing"
        : status.Offset < status.LastOffset ? "behind"
        : "current";

    public static string StateOf(CopyReport report, DateTimeOffset now) => report switch
    {
        _ when report.IsSilentAt(now.UtcTicks) => "silent",
        { Failure.Length: > 0 } => "failing",
        { IsBuilt: false } => "building",
        { LagTicks: > 0 } => "behind",
        _ => "current",
    };

    private static string SkipsOf(string view, JournalSurvey survey) =>
        survey.Skips.Where(one => one.View == view && one.Skip.IsUsed is true).ToList() switch
        {
            [] => "0",
            { Count: > 3 } many => $"{many.Count}",
            var few => $"{few.Count} (offset {string.Join(", ", few.Select(one => one.Offset))})",
        };

    private static View ViewOf(ListedCopy copy, DateTimeOffset now) => new(
        copy.View, new CopyId(copy.Id).Server ?? copy.Report.Place.Split(':')[0],
        now.UtcTicks - copy.Report.Time > CopyReport.Lifetime.Ticks ? "silent" : StateOf(copy.Report, now),
        copy.Report.LagTicks / TimeSpan.TicksPerSecond, copy.Report.Offset,
        Math.Max(now.UtcTicks - copy.Report.Time, 0) / TimeSpan.TicksPerSecond);

    public sealed record Projection(string Name, string State, long LagSeconds, long Offset, long Skipped);

    /// <summary>The last report of one copy, and the age of that report.</summary>
    public sealed record View(
        string Name, string Instance, string State, long LagSeconds, long Offset, long AgeSeconds)
    {
        /// <summary>How many skips the view's latest code uses, with the offsets of a few.</summary>
        public string Skipped { get; init; } = "0";
    }
}
