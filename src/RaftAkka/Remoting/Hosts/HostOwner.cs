using Akka.Actor;
using Akka.Event;
using RaftAkka.Telemetry;

namespace RaftAkka.Hosts;

/// <summary>The application for which a server or client runs.</summary>
/// <param name="Application">Its actor system or its services; only compared.</param>
/// <param name="Log">Gets the log of the host.</param>
internal sealed record HostOwner(object Application, Action<LogEvent> Log)
{
    /// <summary>An actor system, which gets Raft's lines in its own log.</summary>
    public static HostOwner Of(ActorSystem application) => new(application, logged =>
    {
        // Akka's other lines would read as if they were about the application's own remoting.
        if (logged.LogClass.Namespace?.StartsWith("Akka", StringComparison.Ordinal) != true
            || (logged is Error && !RemotingNoise.Includes(logged)))
            application.EventStream.Publish(logged);
    });
}
