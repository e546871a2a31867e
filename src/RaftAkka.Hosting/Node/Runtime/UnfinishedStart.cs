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
    private readonly HostStart? _start = services.GetService<HostStart>();

    /// <summary>Call it when the host begins to stop.</summary>
    /// <returns>Tells whether the exception that ends the process is a failure.</returns>
    public Func<OperationCanceledException, bool> Examine()
    {
        List<IHostedService> hosted;
        try
        {
            hosted = [.. services.GetServices<IHostedService>()];
        }
        catch (ObjectDisposedException)
        {
            // Nobody has called StopApplication. The start has thrown, and RunAsync has disposed the host.
            // That terminates the actor system, and Akka.Hosting then stops the application.
            var mayBeOverdue = MayBeOverdue();
            return thrown => mayBeOverdue || IsTimeout(thrown) || !IsCanceled(thrown);
        }

        var hasFailedService = settings.BackgroundFailureStopsHost
            && hosted.Exists(service => service is BackgroundService { ExecuteTask.IsFaulted: true });
        return thrown => hasFailedService || IsTimeout(thrown);
    }

    private static bool IsTimeout(OperationCanceledException thrown) =>
        thrown.InnerException is TimeoutException;

    // WithRaftCluster cannot add a service. Without the start's token, a service's own one looks the same.
    private bool IsCanceled(OperationCanceledException thrown) =>
        (_start?.Token ?? thrown.CancellationToken).IsCancellationRequested;

    // The host cancels the same token at its StartupTimeout, and does not tell when that began to run.
    private bool MayBeOverdue()
    {
        if (settings.StartupTimeout == Timeout.InfiniteTimeSpan) return false;

        using var process = Process.GetCurrentProcess();
        return DateTime.UtcNow - process.StartTime.ToUniversalTime() >= settings.StartupTimeout;
    }
}
