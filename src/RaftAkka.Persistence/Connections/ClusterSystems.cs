using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using RaftAkka.Client;
using RaftAkka.Hosting;

namespace RaftAkka.Persistence.Connections;

/// <summary>A client of a cluster, and perhaps one of its servers.</summary>
[SuppressMessage("Design", "CA1001", Justification = "StopAsync disposes both.")]
internal sealed class ClusterSystems : IJournalSystems
{
    private readonly HostedClient _client;
    private readonly HostedServer? _server;

    public ClusterSystems(ActorSystem application, JournalPlan plan)
    {
        var services = new ApplicationLog(application);
        _client = new HostedClient(() => plan.Client, services);
        if (plan.Server is { } server)
            _server = new HostedServer(() => server, services, () => _client.Stopped)
            {
                OnEvent = message => EmbeddedAddress.OnNodeEvent(_server!.System!, server.Settings, message),
            };
        try
        {
            _server?.Start();
            _client.Start();
        }
        catch
        {
            _client.Dispose();
            _server?.Dispose();
            throw;
        }
    }

    public RaftClient Client => _client.Client;

    public Exception? Failure => _server?.Failure;

    public Task StopAsync() => Task.WhenAll(
        _client.StoppedAsync(CancellationToken.None),
        _server?.StoppedAsync(CancellationToken.None) ?? Task.CompletedTask);
}
