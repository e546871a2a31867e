using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RaftAkka.Cluster.Tests.Groups;
using RaftAkka.Hosting;
using RaftAkka.Testing.Disks;
using RaftAkka.Tool.Up;

namespace RaftAkka.Cluster.Tests.Lifetime;

/// <summary>Copies of an application in this process. Copy 0 hosts the servers; others are clients.</summary>
internal sealed class Copies : IAsyncDisposable
{
    private const string ShortWaits = """
        akka.cluster.singleton.hand-over-retry-interval = 200 ms
        akka.cluster.sharded-daemon-process.keep-alive-interval = 200 ms
        """;

    private readonly string[] _addresses = [.. FreePorts.Find(4).Select(port => $"127.0.0.1:{port}")];
    private readonly List<IHost> _running = [];

    public TempFolder Folder { get; } = new();

    /// <summary>Turns the log off, because the errors of these tests are intended.</summary>
    public static AkkaConfigurationBuilder Quiet(AkkaConfigurationBuilder akka) =>
        akka.AddHocon("akka { loglevel = OFF, stdout-loglevel = OFF }", HoconAddMode.Prepend);

    public async Task<IHost> StartAsync(
        int copy, Action<AkkaConfigurationBuilder>? release = null,
        Action<IServiceCollection>? services = null)
    {
        var host = await CountingEntity.StartAsync(
            akka =>
            {
                Quiet(akka).AddHocon(ShortWaits, HoconAddMode.Prepend)
                    .WithRaftCluster(Folder[$"{copy}"], _addresses[0], _addresses[copy]);
                release?.Invoke(akka);
            },
            all =>
            {
                all.AddHealthChecks().AddRaft();
                services?.Invoke(all);
            });
        _running.Add(host);
        return host;
    }

    public async Task StopAsync(IHost host)
    {
        lock (_running) _running.Remove(host);
        await host.StopAsync();
        host.Dispose();
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_running.ToArray().Select(StopAsync));
        Folder.Dispose();
    }
}
