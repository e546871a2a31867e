using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Dispatch;
using Akka.Event;

namespace RaftAkka.Telemetry;

/// <summary>Passes the log of a client's own actor system to the application's actor system.</summary>
internal sealed class ForwardingLogger : UntypedActor, IRequiresMessageQueue<ILoggerMessageQueueSemantics>
{
    private readonly EventStream _application = Context.System.Settings.Setup.Get<Target>().Value.Events;

    protected override void OnReceive(object message)
    {
        if (message is InitializeLogger) Sender.Tell(new LoggerInitialized());
        else if (message is LogEvent logged && Matters(logged)) _application.Publish(logged);
    }

    // Akka's other lines would read as if they were about the application's own remoting.
    private static bool Matters(LogEvent logged) =>
        logged.LogClass.Namespace?.StartsWith("Akka", StringComparison.Ordinal) != true
        || (logged is Error && !RemotingNoise.Includes(logged));

    /// <summary>Hands the application's event stream to the logger.</summary>
    public sealed class Target(EventStream events) : Setup
    {
        public EventStream Events => events;
    }
}
