using Akka.Configuration;
using Akka.Hosting;

namespace RaftAkka.Hosting.Systems;

/// <summary>Akka ends a phase of the coordinated shutdown after 5 s by default, and the calls in flight with it.</summary>
internal static class ShutdownPhases
{
    /// <summary>Raises the timeout of a phase, unless it is long enough.</summary>
    public static void Allow(AkkaConfigurationBuilder builder, string phase, TimeSpan needed)
    {
        var key = $"akka.coordinated-shutdown.phases.{phase}.timeout";
        var config = builder.Configuration.GetOrElse(Config.Empty);
        var byDefault = config.GetTimeSpan("akka.coordinated-shutdown.default-phase-timeout", TimeSpan.FromSeconds(5));
        if (config.GetTimeSpan(key, byDefault) < needed)
            builder.AddHocon($"{key} = {needed.TotalMilliseconds:0} ms", HoconAddMode.Prepend);
    }
}
