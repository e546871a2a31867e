using Akka.Actor;
using Microsoft.Extensions.Hosting;
using RaftAkka.Hosting.Systems;

namespace RaftAkka.Hosting;

/// <summary>
/// A hosted service with an actor system of its own. It starts before all other services, and stops after them, because they
/// may call the cluster while they start and until they have stopped.
/// </summary>
internal abstract class HostedSystem : IHostedLifecycleService, IAsyncDisposable, IDisposable
{
    /// <summary>The actor system; null before its start.</summary>
    public ActorSystem? System { get; protected set; }

    public abstract void Start();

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

    public virtual async ValueTask DisposeAsync()
    {
        if (System is not null) await System.Terminate().ConfigureAwait(false);
    }

    public void Dispose() => DisposeAsync().AsTask().Wait(OwnSystem.StopTimeout);
}
