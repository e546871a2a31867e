using Akka.Event;

namespace RaftAkka.Telemetry;

/// <summary>
/// Writes nothing. Akka prints its last lines to standard output, whatever the level, once its other loggers
/// have stopped.
/// </summary>
internal sealed class SilentLogger : MinimalLogger
{
    /// <summary>The settings with which one logger gets the whole log, and the console nothing.</summary>
    public static string Beside(Type logger) =>
        $"""
        akka.loggers = ["{logger.FullName}, {logger.Assembly.GetName().Name}"]
        akka.stdout-loglevel = OFF
        akka.stdout-logger-class = "{typeof(SilentLogger).FullName}, RaftAkka"
        """;

    protected override void Log(object message)
    {
    }
}
