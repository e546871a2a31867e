using System.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace RaftAkka.Hosting.Runtime;

/// <summary>
/// A host throws an <see cref="OperationCanceledException"/> both if its start is canceled on purpose, and if
/// it fails with a timeout. This tells them apart, because a supervisor must restart only after a failure.
/// </summary>
/// <param name="services">The application's services.</param>
/// <param name="settings">The host's options.</param>
internal sealed class UnfinishedStart(IServiceProvider services, HostSettings settings)
{
    // Only AddAggregate registers it, because WithRaftCluster cannot add a service.
    private readonly HostStart? _start = services.GetService<HostStart>();

    // Without the start's token, only a timeout that names itself proves a failure.
    private bool IsKnownUncanceled => _start is { Token.IsCancellationRequested: false };

    /// <summary>Call it when the host begins to stop.</summary>
    /// <returns>Tells whether the exception that ends the process is a failure.</returns>
    public Func<OperationCanceledException, bool> Examine()
    {
        bool hasFailed;
        try
        {
            var workers = services.GetServices<IHostedService>().OfType<BackgroundService>();
            hasFailed = settings.BackgroundFailureStopsHost && workers.Any(HasFailed);
        }
        catch (ObjectDisposedException)
        {
            // Nobody has called StopApplication. The start has thrown, and RunAsync has disposed the host.
            // That terminates the actor system, and Akka.Hosting then stops the application.
            hasFailed = IsKnownUncanceled || MayBeOverdue();
        }

        return thrown => hasFailed || IsTimeout(thrown);
    }

    private static bool IsTimeout(OperationCanceledException thrown) =>
        thrown.InnerException is TimeoutException;

    // The host calls StopApplication if a worker throws, also if the start's token has canceled it.
    private bool HasFailed(BackgroundService worker)
    {
        if (worker.ExecuteTask is not { IsCompleted: true, IsFaulted: false } ended)
            return worker.ExecuteTask is { IsFaulted: true };

        try
        {
            ended.GetAwaiter().GetResult();
            return false;
        }
        catch (OperationCanceledException thrown)
        {
            return IsTimeout(thrown) || IsKnownUncanceled || MayBeOverdue();
        }
    }

    // The host cancels the same token at its StartupTimeout, and does not tell when that began to run.
    private bool MayBeOverdue()
    {
        if (settings.StartupTimeout == Timeout.InfiniteTimeSpan) return false;

        using var process = Process.GetCurrentProcess();
        return DateTime.UtcNow - process.StartTime.ToUniversalTime() >= settings.StartupTimeout;
    }
}
