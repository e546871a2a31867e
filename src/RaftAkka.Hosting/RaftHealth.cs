using Akka.Actor;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Options;
using RaftAkka.Hosts;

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
        // Long enough for an election, and short enough for the caller of a health check.
        private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);

        public async Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken)
        {
            var problem = server switch
            {
                { Failure: not null } => "it has failed",
                { Group.IsStopped: true } => "the application has stopped it",
                { Local: null } => "it has not started yet",
                _ => await server.Local.CatchUpAsync(Timeout, cancellationToken).ConfigureAwait(false),
            };
            var (name, leader) = (server.Settings.Server, server.Leaders.Current.Leader?.Value ?? "no server");
            var problems = server is { Failure: null, Group.IsStopped: false, Local: { } local }
                ? await local.ProblemsAsync(Timeout, cancellationToken).ConfigureAwait(false)
                : [];
            if (problem is not null)
                return new HealthCheckResult(
                    context.Registration.FailureStatus,
                    string.Join(' ', problems.Prepend($"Server {name} is not ready: {problem.TrimEnd('.')}.")));

            // Only degraded, because the application is served as long as the open connections last.
            var certificates = RaftHost.Of(server.Group!.System).Certificates;
            var ready = $"Server {name} has applied everything that is committed. {leader} leads.";
            if (certificates.Fault is { } fault) problems = [fault, .. problems];

            // A follower's problem is named, but must not take a working leader out of service.
            var isDegraded = certificates.Fault is not null || (problems.Length > 0
                && await server.Local!.HasOwnProblemAsync(Timeout, cancellationToken).ConfigureAwait(false));
            return isDegraded
                ? HealthCheckResult.Degraded(string.Join(' ', problems.Prepend(ready)))
                : HealthCheckResult.Healthy(string.Join(' ', [ready, .. problems, .. certificates.ExpiryWarnings]));
        }
    }
}
