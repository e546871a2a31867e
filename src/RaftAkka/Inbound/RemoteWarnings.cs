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

    private readonly Lock _gate = new();
    private readonly Dictionary<IPAddress, int> _suppressed = [];
    private TimeSpan _windowStart;
    private int _lines;
    private int _suppressedOfOtherHosts;
    private bool _hasWindow;

    /// <summary>
    /// Logs a warning, unless the host has caused one in this window. The text ends with a full stop. It may
    /// quote the host, such as the names in its certificate, so it is escaped and shortened here.
    /// </summary>
    public void Warn(IPAddress host, string text)
    {
        string? line;
        lock (_gate) line = TryFormat(host, text);
        if (line is not null) log.Warning(LogId.TrafficRefused, "{0}", MessageText.Line(line));
    }

    private string? TryFormat(IPAddress host, string text)
    {
        var suppressed = BeginWindow();
        if (_suppressed.TryGetValue(host, out var before))
        {
            _suppressed[host] = before + 1;
            return null;
        }

        if (_lines >= LinesMax)
        {
            _suppressedOfOtherHosts++;
            return null;
        }

        _lines++;
        _suppressed[host] = 0;
        if (suppressed == 0) return text;
        return $"{text} {suppressed} similar warnings were suppressed in the last {Interval.TotalSeconds:0} s.";
    }

    // Starts a new window if the last one is over, and returns the number of lines that were suppressed in it.
    private int BeginWindow()
    {
        var time = now();
        if (_hasWindow && time - _windowStart < Interval) return 0;

        var suppressed = _suppressedOfOtherHosts + _suppressed.Values.Sum();
        _suppressed.Clear();
        (_hasWindow, _windowStart, _lines, _suppressedOfOtherHosts) = (true, time, 0, 0);
        return suppressed;
    }
}
