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

    /// <summary>
    /// The event with another text, and the same id. An event without an id stays as it is.
    /// </summary>
    public static LogEvent Reworded(LogEvent logged, Func<string, string> reword)
    {
        if (logged.Message is not MessageWithId message || message.ToString() is not { } text) return logged;
        if (reword(text) is not { } changed || changed == text) return logged;

        var other = new MessageWithId(message.Id, DefaultLogMessageFormatter.Instance, "{0}", [changed]);
        return logged switch
        {
            Akka.Event.Error => new Error(logged.Cause, logged.LogSource, logged.LogClass, other),
            Akka.Event.Warning => new Warning(logged.Cause, logged.LogSource, logged.LogClass, other),
            _ => new Info(logged.Cause, logged.LogSource, logged.LogClass, other),
        };
    }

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
