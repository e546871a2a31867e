using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Event;
using RaftAkka.AkkaInternals;
using RaftAkka.UserCode;

namespace RaftAkka.TestKit.Local;

/// <summary>Creates actor systems without remoting and without loggers.</summary>
internal static class TestSystem
{
    // The name is part of each address.
    private const string Name = "raftakka";

    private static readonly ActorSystemSetup Silent = WithLogLevel("OFF");
    private static readonly ActorSystemSetup Logging = WithLogLevel("INFO");

    /// <param name="log">Gets each line of the log, from any thread; null for no log.</param>
    public static ActorSystem Create(Action<string>? log)
    {
        var system = ActorSystem.Create(Name, log is null ? Silent : Logging);
        if (log is not null) Listen<LogEvent>(system, logged => log(LineOf(logged)));
        return system;
    }

    /// <summary>Passes each event of a type to a function, on the thread that publishes it.</summary>
    public static void Listen<T>(ActorSystem system, Action<T> heard) =>
        system.EventStream.Subscribe(new Listener(system, message => heard((T)message)), typeof(T));

    private static ActorSystemSetup WithLogLevel(string level) => ActorSystemSetup.Create(BootstrapSetup.Create().WithConfig(
        ConfigurationFactory.ParseString(
            $$"""
            akka {
              loggers = []
              loglevel = {{level}}
              stdout-loglevel = OFF
              log-dead-letters = off
              log-dead-letters-during-shutdown = off
              coordinated-shutdown {
                terminate-actor-system = off
                run-by-actor-system-terminate = off
                run-by-clr-shutdown-hook = off
              }
            }
            """).WithFallback(ReferenceConfig.Default)));

    private static string LineOf(LogEvent logged)
    {
        var line = $"{logged.Timestamp:HH:mm:ss.fff} {logged.LogLevel().ToString()[..^5].ToLowerInvariant(),-7} {logged.Message}";
        return logged.Cause is { } cause ? $"{line}\n{UserFailure.Printable(cause)}" : line;
    }

    private sealed class Listener(ActorSystem system, Action<object> heard) : ActorlessRef
    {
        public override ActorPath Path { get; } = new RootActorPath(Address.AllSystems) / "listener";

        public override IActorRefProvider Provider { get; } = ((ExtendedActorSystem)system).Provider;

        protected override void TellInternal(object message, IActorRef sender) => heard(message);
    }
}
