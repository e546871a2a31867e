using Akka.Hosting;

namespace RaftAkka.Hosting.Tests.Examples;

/// <summary>The example of docs/logs.md.</summary>
internal static class ApplicationLoggers
{
    public static void Configure(AkkaConfigurationBuilder akka)
    {
        akka.ConfigureLoggers(loggers => loggers.ClearLoggers().AddLogger<RaftLogger>());
    }
}
