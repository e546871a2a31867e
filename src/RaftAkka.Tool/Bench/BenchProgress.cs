using System.Globalization;
using RaftAkka.Tool.Output;

namespace RaftAkka.Tool.Bench;

/// <summary>Shows the progress of a run.</summary>
internal interface IBenchProgress
{
    void Show(string what);

    void Show(Timeline timeline, TimeSpan of, long failures);
}

/// <summary>Shows nothing.</summary>
internal sealed class NoProgress : IBenchProgress
{
    public static readonly NoProgress Instance = new();

    public void Show(string what)
    {
        // No output.
    }

    public void Show(Timeline timeline, TimeSpan of, long failures)
    {
        // No output.
    }
}

/// <summary>Shows the progress on one line of a terminal.</summary>
internal sealed class ProgressLine(ShowProgress show) : IBenchProgress
{
    public void Show(string what) => show(what, done: null);

    public void Show(Timeline timeline, TimeSpan of, long failures)
    {
        var last = timeline.Seconds[^1];
        var text = string.Create(
            CultureInfo.InvariantCulture,
            $"{last.End.TotalSeconds:F0} of {of.TotalSeconds:F0} s  {last.PerSecond:N0}/s  p50 {last.P50Ms:F2} ms"
            + $"  p99 {last.P99Ms:F2} ms  max {last.MaxMs:F1} ms  failed {failures:N0}");
        show(text, last.End / of);
    }
}
