using Akka.Event;
using Microsoft.Extensions.Logging;
using RaftAkka.Hosts;
using RaftAkka.Telemetry;
using RaftAkka.UserCode;
using LogLevel = Microsoft.Extensions.Logging.LogLevel;

namespace RaftAkka.Hosting.Systems;

/// <summary>
/// Passes the log events of Raft's own actor systems to the application's loggers. The category is the class that logs:
/// <c>Logging:LogLevel:RaftAkka</c> sets the level of all.
/// </summary>
internal static class HostLogger
{
    /// <summary>Creates the owner for an application with services, whose loggers get the log
    /// events.</summary>
    /// <param name="application">Its actor system or its services.</param>
    /// <param name="loggers">Its loggers.</param>
    public static HostOwner OwnerOf(object application, ILoggerFactory loggers) => new(application, logged => Write(loggers, logged));

    /// <summary>Writes an event with its category and its id.</summary>
    public static void Write(ILoggerFactory loggers, LogEvent logged)
    {
        var (log, level) = (loggers.CreateLogger(logged.LogClass.FullName ?? nameof(RaftAkka)), LevelOf(logged));
        if (!log.IsEnabled(level)) return;

        var (message, cause) = (logged.Message?.ToString(), logged.Cause is { } failure ? UserFailure.Printable(failure) : null);
        var id = LogIds.Of(logged) is { } known ? new EventId((int)known, known.ToString()) : default;
        log.Log(level, id, cause, "{Message}", GroupOf(logged) + message);
    }

    // The group's name as a message prefix. An ILogger does not get the actor's path, and the groups of a
    // process usually have the same server ids.
    private static string GroupOf(LogEvent logged)
    {
        if (logged.LogSource.Split("/user/", 2) is not [_, var path]) return "";

        // A node is /user/GROUP, its actors are below it, and a client in a host is /user/GROUP@….
        var end = logged.LogClass == typeof(RaftNode) ? $"{path}]".IndexOfAny(['#', ']']) : path.IndexOfAny(['/', '@']);
        return end > 0 && path[..end] is not ("raft" or ['$', ..]) and var group ? $"group {group}: " : "";
    }

    // Demotes Akka's own messages to Debug: Akka.Remote warns at every attempt to reach a dead peer, several
    // times a second. Raft logs the consequence once.
    private static LogLevel LevelOf(LogEvent logged) => logged.LogLevel() switch
    {
        _ when RemotingNoise.Includes(logged) => LogLevel.Debug,
        Akka.Event.LogLevel.ErrorLevel => LogLevel.Error,
        Akka.Event.LogLevel.DebugLevel => LogLevel.Debug,
        _ when LogIds.Of(logged) is null
            && logged.LogClass.Namespace?.StartsWith("Akka", StringComparison.Ordinal) == true => LogLevel.Debug,
        Akka.Event.LogLevel.WarningLevel => LogLevel.Warning,
        _ => LogLevel.Information,
    };
}
