using Akka.Event;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RaftAkka.Cluster.Tests.Entities;
using RaftAkka.Cluster.Tests.Groups;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Cluster.Tests.Lifetime;

/// <summary>Open requests need the actor system until the web server has stopped.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class ConcurrentStopTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 0)]
    public async Task The_start_warns_if_the_host_stops_its_services_at_once(bool isConcurrent, int warnings)
    {
        Recorder? log = null;

        using var host = await CountingEntity.StartAsync(
            akka => akka.AddHocon("akka { loglevel = WARNING, loggers = [] }", HoconAddMode.Prepend)
                .WithActors((system, _) => system.EventStream.Subscribe(log = new(system), typeof(Warning)))
                .WithRaftCluster(cluster => cluster.DataDirectory = _folder.Path),
            services => services.Configure<HostOptions>(
                options => options.ServicesStopConcurrently = isConcurrent));

        await host.StopAsync();
        Assert.Equal(warnings, log!.Messages.Count(line => $"{((Warning)line).Message}".Contains(
            nameof(HostOptions.ServicesStopConcurrently), StringComparison.Ordinal)));
    }
}
