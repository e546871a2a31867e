using Akka.Event;

namespace RaftAkka.Telemetry;

/// <summary>
/// Writes nothing. Akka prints its last lines to standard output, whatever the level, once its other loggers
/// have stopped.
/// </summary>
internal sealed class SilentLogger : MinimalLogger
{
    protected override void Log(object message)
    {
    }
}
