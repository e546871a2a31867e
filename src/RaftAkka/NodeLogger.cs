using Akka.Event;
using RaftAkka.Telemetry;

namespace RaftAkka;

/// <summary>
/// Akka's console logger for a node without a host. It prints <see cref="RemotingNoise"/> only at the level
/// DEBUG, because a dead peer causes about 15 such lines a second.
/// </summary>
internal sealed class NodeLogger : DefaultLogger
{
    protected override void Print(LogEvent logEvent)
    {
        if (Context.System.EventStream.LogLevel == LogLevel.DebugLevel || !RemotingNoise.Includes(logEvent))
            base.Print(logEvent);
    }
}
