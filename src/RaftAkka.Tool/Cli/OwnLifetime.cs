using Microsoft.Extensions.Hosting;

namespace RaftAkka.Tool.Cli;

/// <summary>Keeps a host from handling signals, which <see cref="StopSignals"/> does.</summary>
internal sealed class OwnLifetime : IHostLifetime
{
    public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
