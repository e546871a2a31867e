using Akka.Actor;
using Akka.Event;
using Akka.Hosting;
using RaftAkka.Settings;

namespace RaftAkka.Hosting.Runtime;

/// <summary>Starts the parts of a node with the application's actor system.</summary>
internal static class StartActions
{
    /// <summary>
    /// Runs an action at the start of the actor system. After a signal, the shutdown runs beside that start.
    /// An action can then fail, also because an earlier one has, which must not turn the stop into a crash.
    /// </summary>
    public static AkkaConfigurationBuilder WithStart(
        this AkkaConfigurationBuilder builder, Action<ActorSystem, IActorRegistry> start) =>
        builder.WithActors((system, registry) =>
        {
            HoconCycles.Refuse(system.Settings.Config);
            try
            {
                start(system, registry);
            }
            catch (Exception e) when (CoordinatedShutdown.Get(system).ShutdownReason is not null)
            {
                system.Log.Info("The application stops, so a part of Raft did not start: {0}", e.Message);
            }
        });
}
