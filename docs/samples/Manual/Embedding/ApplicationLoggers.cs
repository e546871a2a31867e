using Akka.Hosting;
using RaftAkka.Hosting;

namespace Manual;

/// <summary>The example of docs/reference/log-events.md.</summary>
internal static class ApplicationLoggers
{
    public static void Configure(AkkaConfigurationBuilder akka)
    {
        akka.ConfigureLoggers(loggers => loggers.ClearLoggers().AddLogger<RaftLogger>());
    }
}
