using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Dispatch;
using Akka.Event;

namespace RaftAkka.Telemetry;

/// <summary>Passes the log of an actor system that RaftAkka has started to the application.</summary>
internal sealed class ForwardingLogger : LoggerActor, IRequiresMessageQueue<ILoggerMessageQueueSemantics>
{
    /// <summary>
    /// The settings with which this logger gets the whole log, and the console nothing.
    /// </summary>
    public const string Hocon =
        """
        akka.loggers = ["RaftAkka.Telemetry.ForwardingLogger, RaftAkka"]
        akka.stdout-loglevel = OFF
        akka.stdout-logger-class = "RaftAkka.Telemetry.SilentLogger, RaftAkka"
        """;

    private readonly Target _target = Context.System.Settings.Setup.Get<Target>().Value;

    /// <summary>Whether a system with these settings has this logger, and so needs a target.</summary>
    public static bool IsNamedIn(Config config) => config.GetStringList("akka.loggers", [])
        .Any(logger => logger.Contains(nameof(ForwardingLogger), StringComparison.Ordinal));

    protected override void OnReceive(object message)
    {
        if (message is InitializeLogger) Sender.Tell(new LoggerInitialized());
        else if (message is LogEvent logged) _target.Log(logged);
    }

    /// <summary>Tells the logger where to write.</summary>
    public sealed class Target(Action<LogEvent> log) : Setup
    {
        public Action<LogEvent> Log { get; set; } = log;
    }
}
