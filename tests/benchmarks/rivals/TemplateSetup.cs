using Akka.Hosting;
using RaftAkka.Cluster;
using RaftAkka.Hosting;

namespace Rivals;

/// <summary>The actor system of the contenders on RaftAkka, as the template sets it up.</summary>
internal static class TemplateSetup
{
    private const string Scheduler = "RaftAkka.Dispatch.ApplicationScheduler, RaftAkka";

    public static void AddRaftAkka(this WebApplicationBuilder builder) =>
        builder.Services.AddAkka("shop", akka => akka
            .AddHocon($"akka.scheduler.implementation = \"{Scheduler}\"", HoconAddMode.Append)
            .ConfigureLoggers(loggers => loggers.ClearLoggers().AddLogger<RaftLogger>())
            .WithTypedValues(typeof(TemplateSetup).Assembly)
            .WithRaftCluster(
                builder.Configuration, "RaftCluster", options => options.UseRaftTransport ??= true));
}
