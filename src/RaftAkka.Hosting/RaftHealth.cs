using Akka.Actor;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Options;
using RaftAkka.Hosting.Health;

namespace RaftAkka.Hosting;

/// <summary>Adds the health checks of a hosted server.</summary>
public static class RaftHealth
{
    /// <summary>
    /// Adds two checks of a server that <c>AddRaft</c> or <c>WithRaft</c> hosts.
    /// <c>raft-live</c>, with the tag <c>live</c>, is unhealthy once the
    /// server has failed: only a restart of the application helps then. <c>raft-ready</c>, with the tag <c>ready</c>, is healthy
    /// while the server has contact with a leader and has applied everything that the cluster has committed. It is
    /// degraded while new connections fail because of a certificate, or while its status shows a problem of its own.
    /// </summary>
    /// <param name="checks">The application's health checks.</param>
    /// <param name="group">
    /// The name in <c>AddRaft</c> or the group in <c>WithRaft</c>, which then begins the names of the checks:
    /// <c>orders-live</c>. Default: the server without a name.
    /// </param>
    /// <returns>The same health checks.</returns>
    public static IHealthChecksBuilder AddRaft(this IHealthChecksBuilder checks, string group = "")
    {
        ArgumentNullException.ThrowIfNull(checks);
        ArgumentNullException.ThrowIfNull(group);
        var prefix = group == Options.DefaultName ? "raft" : group;
        return checks
            .Add(new HealthCheckRegistration($"{prefix}-live", Of(server => new LiveCheck(server)), null, ["live"]))
            .Add(new HealthCheckRegistration($"{prefix}-ready", Of(server => new ReadyCheck(server)), null, ["ready"]));

        Func<IServiceProvider, IHealthCheck> Of(Func<HostedServer, IHealthCheck> create) =>
            provider => FindServer(provider, group) is { } server ? create(server) : new NoServerCheck(prefix);
    }

    private static HostedServer? FindServer(IServiceProvider provider, string group) =>
        provider.GetKeyedService<HostedServer>(group)
        ?? (provider.GetService<ActorSystem>() is { } system ? SystemGroups.Of(system).FindHosted(group) : null);

    private sealed class NoServerCheck(string group) : IHealthCheck
    {
        public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken) =>
            Task.FromResult(new HealthCheckResult(
                context.Registration.FailureStatus,
                $"No server of the Raft group \"{group}\" has started. The check needs one of AddRaft or WithRaft."));
    }

    private sealed class LiveCheck(HostedServer server) : IHealthCheck
    {
        public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken) =>
            Task.FromResult(server.Failure is { } failure
                ? new HealthCheckResult(
                    context.Registration.FailureStatus,
                    $"Server {server.Settings.Server} has failed: {failure.Message} Restart the application.", failure)
                : HealthCheckResult.Healthy(server.Group is { IsStopped: true }
                    ? $"The application has stopped server {server.Settings.Server}."
                    : $"Server {server.Settings.Server} runs."));
    }

    private sealed class ReadyCheck(HostedServer server) : IHealthCheck
    {
        public async Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken)
        {
            var (name, failure) = ($"Server {server.Settings.Server}", context.Registration.FailureStatus);
            if (server.Group is not { } group) return new(failure, $"{name} is not ready: it has not started yet.");

            var report = await group.Health.ReportAsync(cancellationToken).ConfigureAwait(false);
            var leader = group.View.Leader?.Value ?? "no server";
            return new ProblemReport(report.Problems.Select(problem => GroupHealth.About(name, problem)))
                .ToResult($"{name} has applied everything that is committed. {leader} leads.", failure);
        }
    }
}
