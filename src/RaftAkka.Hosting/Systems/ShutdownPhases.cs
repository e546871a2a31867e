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
        if (builder.Configuration.GetOrElse(Config.Empty).GetTimeSpan(key, TimeSpan.FromSeconds(5)) < needed)
            builder.AddHocon($"{key} = {needed.TotalMilliseconds:0} ms", HoconAddMode.Prepend);
    }
}
