using Akka.Event;
using RaftAkka.AkkaInternals;

namespace RaftAkka.Telemetry;

/// <summary>Adds event ids to Akka's log, which has none. Loggers that do not ask for the id see an ordinary message.</summary>
internal static class LogIds
{
    public static void Info(this ILoggingAdapter log, LogId id, string template, params object?[] facts) =>
        Write(log, LogLevel.InfoLevel, id, cause: null, template, facts);

    public static void Warning(this ILoggingAdapter log, LogId id, string template, params object?[] facts) =>
        Write(log, LogLevel.WarningLevel, id, cause: null, template, facts);

    public static void Warning(this ILoggingAdapter log, LogId id, Exception? cause, string template, params object?[] facts) =>
        Write(log, LogLevel.WarningLevel, id, cause, template, facts);

    public static void Error(this ILoggingAdapter log, LogId id, string template, params object?[] facts) =>
        Write(log, LogLevel.ErrorLevel, id, cause: null, template, facts);

    public static void Error(this ILoggingAdapter log, LogId id, Exception? cause, string template, params object?[] facts) =>
        Write(log, LogLevel.ErrorLevel, id, cause, template, facts);

    /// <summary>The id of an event; null for debug lines, and for events of Akka or the application.</summary>
    public static LogId? Of(LogEvent logged) => (logged.Message as MessageWithId)?.Id;

    private static void Write(ILoggingAdapter log, LogLevel level, LogId id, Exception? cause, string template, object?[] facts)
    {
        if (log.IsEnabled(level)) log.Log(level, cause, new MessageWithId(id, log.Formatter, template, facts!));
    }

    private sealed class MessageWithId(LogId id, ILogMessageFormatter formatter, string template, object[] facts)
        : LogMessageBase(formatter, template, facts)
    {
        public LogId Id => id;
    }
}
