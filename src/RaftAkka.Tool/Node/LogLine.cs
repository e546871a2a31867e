using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using Akka.Event;
using RaftAkka.Telemetry;
using RaftAkka.Tool.Output;

namespace RaftAkka.Tool.Node;

/// <summary>Formats log lines.</summary>
internal static class LogLine
{
    /// <param name="format">The form of the line.</param>
    /// <param name="time">The time of the event, in UTC.</param>
    /// <param name="level">The level of the event.</param>
    /// <param name="source">The actor or class that logs.</param>
    /// <param name="text">The text, which may have several lines.</param>
    /// <param name="id">The id of the event, if it has one.</param>
    public static string Write(
        LogFormat format, DateTime time, LogLevel level, string source, string text, LogId? id = null) => format switch
    {
        LogFormat.Json => WriteJson(time, level, source, text, id),
        LogFormat.Systemd => WriteForSystemd(level, text),
        _ => $"{Timestamp(time)} {Name(level)} {text}",
    };

    /// <summary>The name of a level, as in the option <c>--log-level</c>.</summary>
    public static string Name(LogLevel level) => level switch
    {
        LogLevel.ErrorLevel => "error",
        LogLevel.WarningLevel => "warning",
        LogLevel.InfoLevel => "info",
        _ => "debug",
    };

    private static string Timestamp(DateTime time) => time.ToString("yyyy-MM-ddTHH:mm:ss.fffZ", CultureInfo.InvariantCulture);

    private static string WriteJson(DateTime time, LogLevel level, string source, string text, LogId? id)
    {
        var json = new JsonObject { ["time"] = Timestamp(time), ["level"] = Name(level), ["source"] = source }
            .WithKnown("eventId", (int?)id).WithKnown("event", id?.ToString()).With("message", text);
        return Encoding.UTF8.GetString(JsonLine.Of(json)[..^1]);
    }

    // The journal makes an entry of each line, so each needs the priority.
    private static string WriteForSystemd(LogLevel level, string text)
    {
        var priority = level switch
        {
            LogLevel.ErrorLevel => "<3>",
            LogLevel.WarningLevel => "<4>",
            LogLevel.InfoLevel => "<6>",
            _ => "<7>",
        };
        return priority + text.Replace("\n", "\n" + priority, StringComparison.Ordinal);
    }
}
