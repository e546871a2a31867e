using Akka.Actor;
using Akka.Event;
using Akka.Hosting.Logging;
using Microsoft.Extensions.Logging;
using RaftAkka.Hosting.Systems;
using RaftAkka.Telemetry;

namespace RaftAkka.Hosting;

/// <summary>
/// A logger for an application's actor system that Raft shares. It writes to <see cref="ILogger"/> like <see
/// cref="LoggerFactoryLogger"/>, with two differences: Raft's lines have their categories and event ids, and the lines that
/// Akka.Remote repeats while any remote system is unreachable have the level debug.
/// </summary>
/// <example><c>akka.ConfigureLoggers(loggers => loggers.ClearLoggers().AddLogger&lt;RaftLogger&gt;());</c></example>
public sealed class RaftLogger : LoggerFactoryLogger
{
    private readonly ILoggerFactory _loggers = Context.System.Settings.Setup.Get<LoggerFactorySetup>().Value.LoggerFactory;

    /// <inheritdoc/>
    protected override void Log(LogEvent log, ActorPath path)
    {
        if (LogIds.Of(log) is not null || RemotingNoise.Includes(log)) HostLogger.Write(_loggers, log);
        else base.Log(log, path);
    }
}
