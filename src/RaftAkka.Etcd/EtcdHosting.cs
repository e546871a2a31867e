using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RaftAkka.Etcd.Configuration;
using RaftAkka.Hosting;
using RaftAkka.Hosting.Runtime;

namespace RaftAkka.Etcd;

/// <summary>Adds etcd's API to an application that hosts a server of the key-value store.</summary>
public static class EtcdHosting
{
    /// <summary>
    /// Serves etcd's v3 API on a port of its own while the application runs. The state machine has to be the
    /// key-value store. Without an address, in the options or as <c>raft.etcd.listen</c>, nothing is served.
    /// Invalid options, or an address in use, fail the application's start.
    /// </summary>
    /// <param name="builder">The result of <c>AddRaft</c>.</param>
    /// <param name="configure">Changes the options; null if all come from the server's HOCON.</param>
    /// <returns>The same builder.</returns>
    /// <exception cref="InvalidOperationException">
    /// The application has only a client of the group.
    /// </exception>
    public static RaftBuilder AddEtcdEndpoint(this RaftBuilder builder, Action<EtcdOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        if (!builder.Services.Any(known =>
                known.IsKeyedService && known.ServiceType == typeof(HostedServer)
                && builder.Name.Equals(known.ServiceKey)))
            throw new InvalidOperationException(
                "An etcd endpoint runs beside a server, and AddRaftClient adds none. Use AddRaft.");

        builder.Services.AddSingleton<IHostedService>(provider =>
            new HostedEndpoint(provider.GetRequiredKeyedService<HostedServer>(builder.Name), configure));
        return builder;
    }

    // The server starts before all hosted services, and stops after them.
    internal sealed class HostedEndpoint(HostedServer server, Action<EtcdOptions>? configure)
        : IHostedService, IAsyncDisposable, IDisposable
    {
        private EtcdEndpoint? _endpoint;

        public EtcdEndpoint? Endpoint => _endpoint;

        public async Task StartAsync(CancellationToken cancellationToken)
        {
            if (Inspection.IsRunning) return;

            var (system, config) =
                (server.Group!.System, server.Plan.Config.WithFallback(ReferenceConfig.Default));
            if (EtcdOptions.From(config, configure) is { Listen: not null } options)
                _endpoint =
                    await EtcdEndpoint.StartAsync(system, server.Settings, options).ConfigureAwait(false);
        }

        public Task StopAsync(CancellationToken cancellationToken) => DisposeAsync().AsTask();

        public ValueTask DisposeAsync() =>
            Interlocked.Exchange(ref _endpoint, null)?.DisposeAsync() ?? default;

        public void Dispose() => DisposeAsync().AsTask().GetAwaiter().GetResult();
    }
}
