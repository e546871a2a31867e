using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using RaftAkka.Hosting.Leadership;

namespace RaftAkka.Hosting.Runtime;

/// <summary>Runs a leader service beside the application's other hosted services, while this server leads.</summary>
internal sealed class LeaderServiceRunner<TService>(HostedServer server, IServiceProvider services, TimeSpan stopTimeout)
    : IHostedService, IDisposable
    where TService : class, ILeaderService
{
    private readonly CancellationTokenSource _stopping = new();
    private Task _running = Task.CompletedTask;

    public Task StartAsync(CancellationToken cancellationToken)
    {
        if (Inspection.IsRunning) return Task.CompletedTask;

        // A leader without a majority steps down after the maximum election timeout. The lease is for one that cannot even do that.
        var times = new LeaderTimes(server.Settings.ElectionTimeoutMax * 2, stopTimeout);
        var runner = new LeaderRunner(
            server.Leaders, server.Local!, times, TimeProvider.System, RunServiceAsync,
            new LeaderServiceLog(services.GetRequiredService<ILogger<TService>>(), typeof(TService).Name));
        _running = runner.RunAsync(_stopping.Token);
        return Task.CompletedTask;
    }

    public async Task StopAsync(CancellationToken cancellationToken)
    {
        await _stopping.CancelAsync().ConfigureAwait(false);
        await _running.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    public void Dispose()
    {
        _stopping.Cancel();   // A host whose start failed is disposed without a stop.
        _stopping.Dispose();
    }

    private async Task RunServiceAsync(long fencingToken, CancellationToken stopping)
    {
        var scope = services.CreateAsyncScope();
        await using (scope.ConfigureAwait(false))
        {
            // AddAkka runs too late to register the service, so the scope may not know it.
            var registered = scope.ServiceProvider.GetService<TService>();
            var service = registered ?? ActivatorUtilities.CreateInstance<TService>(scope.ServiceProvider);
            try
            {
                await service.RunAsync(fencingToken, stopping).ConfigureAwait(false);
            }
            finally
            {
                if (registered is null && service is IAsyncDisposable owned) await owned.DisposeAsync().ConfigureAwait(false);
                else if (registered is null) (service as IDisposable)?.Dispose();
            }
        }
    }
}
