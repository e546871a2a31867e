using Akka.Actor;
using Akka.Event;
using Akka.Hosting;
using RaftAkka.Settings;

namespace RaftAkka.Hosting.Runtime;

/// <summary>Starts the parts of a node with the application's actor system.</summary>
internal static class StartActions
{
    /// <summary>
    /// Runs an action when the actor system starts. After a signal, the shutdown runs concurrently with
    /// startup, so the action may fail, perhaps because an earlier one did. Such a failure is only logged, to
    /// avoid a crash.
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
