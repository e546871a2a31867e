using Akka;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Hosting;

namespace RaftAkka.Hosting.Systems;

/// <summary>Fits servers and clients into the coordinated shutdown of an application's actor system.</summary>
internal static class ShutdownPhases
{
    /// <summary>
    /// Runs an action at the start of the actor system. After a signal, the shutdown runs beside that start.
    /// An action can then fail, also because an earlier one has, which must not turn the stop into a crash.
    /// </summary>
    public static AkkaConfigurationBuilder WithStart(
        this AkkaConfigurationBuilder builder, Action<ActorSystem, IActorRegistry> start) =>
        builder.WithActors((system, registry) =>
        {
            try
            {
                start(system, registry);
            }
            catch (Exception e) when (CoordinatedShutdown.Get(system).ShutdownReason is not null)
            {
                system.Log.Info("The application stops, so a part of Raft did not start: {0}", e.Message);
            }
        });

    /// <summary>Adds a task to a phase.</summary>
    public static void Add(ActorSystem system, string phase, string name, Func<Task> task) =>
        CoordinatedShutdown.Get(system).AddTask(phase, name, async () =>
        {
            await task().ConfigureAwait(false);
            return Done.Instance;
        });

    /// <summary>Raises the timeout of a phase, unless it is long enough.</summary>
    /// <remarks>Akka ends a phase after 5 s by default, and the calls in flight with it.</remarks>
    public static void Allow(AkkaConfigurationBuilder builder, string phase, TimeSpan needed)
    {
        var key = $"akka.coordinated-shutdown.phases.{phase}.timeout";
        var config = builder.Configuration.GetOrElse(Config.Empty);
        var byDefault = config.GetTimeSpan("akka.coordinated-shutdown.default-phase-timeout", TimeSpan.FromSeconds(5));
        if (config.GetTimeSpan(key, byDefault) < needed)
            builder.AddHocon($"{key} = {needed.TotalMilliseconds:0} ms", HoconAddMode.Prepend);
    }
}
