using Microsoft.Extensions.Hosting;

namespace RaftAkka.Hosting.Runtime;

/// <summary>Keeps the token of the host's start, which the host only gives to hosted services.</summary>
internal sealed class HostStart : IHostedLifecycleService
{
    public CancellationToken Token { get; private set; }

    public Task StartingAsync(CancellationToken cancellationToken)
    {
        Token = cancellationToken;
        return Task.CompletedTask;
    }

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
