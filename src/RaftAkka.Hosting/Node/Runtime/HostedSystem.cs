using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using RaftAkka.Hosting.Systems;

namespace RaftAkka.Hosting.Runtime;

/// <summary>
/// A server or client as a hosted service. It starts before all other services, and stops after them, because they
/// may call the cluster while they start and until they have stopped.
/// </summary>
/// <param name="services">The application's services.</param>
internal abstract class HostedSystem(IServiceProvider services) : IHostedLifecycleService, IAsyncDisposable, IDisposable
{
    /// <summary>What the server and the client of one application have in common. Default: its services.</summary>
    public object Application { get; init; } = services;

    /// <inheritdoc cref="HostedGroup.BackupsLimit"/>
    public virtual TimeSpan BackupsLimit => TimeSpan.Zero;

    protected IServiceProvider Services => services;

    protected ILoggerFactory Loggers { get; } = services.GetRequiredService<ILoggerFactory>();

    public void Start()
    {
        if (!Inspection.IsRunning) StartInHost();
    }

    public Task StartingAsync(CancellationToken cancellationToken)
    {
        Start();
        return Task.CompletedTask;
    }

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public abstract Task StoppedAsync(CancellationToken cancellationToken);

    public abstract ValueTask DisposeAsync();

    public void Dispose() => DisposeAsync().AsTask().Wait(HostedGroup.StopTimeout + BackupsLimit);

    protected abstract void StartInHost();
}
