using System.Net;
using Akka.Event;
using RaftAkka.Settings;
using RaftAkka.Telemetry;

namespace RaftAkka.Inbound;

/// <summary>
/// Rate-limits the warnings that remote hosts cause: one line per host and <see cref="Interval"/>, and at
/// most <see cref="LinesMax"/> lines for all hosts. The next line says how many were suppressed.
/// </summary>
/// <param name="log">The log to write to.</param>
/// <param name="now">Returns the monotonic time.</param>
internal sealed class RemoteWarnings(ILoggingAdapter log, Func<TimeSpan> now)
{
    /// <summary>The length of a window, in which one host causes at most one line.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    /// <summary>The maximum number of lines per window for all hosts together.</summary>
    public const int LinesMax = 20;

    private readonly RateLimit _limit = new(LinesMax, Interval, now);

    /// <summary>
    /// Logs a warning, unless the host has caused one in this window. The text ends with a full stop. It may
    /// quote the host, such as the names in its certificate, so it is escaped and shortened here.
    /// </summary>
    public void Warn(IPAddress host, string text)
    {
        if (!_limit.TryTake(host, out var suppressed)) return;

        if (suppressed > 0)
            text += $" {suppressed} similar warnings were suppressed in the last {Interval.TotalSeconds:0} s.";
        log.Warning(LogId.TrafficRefused, "{0}", MessageText.Line(text));
    }
}
