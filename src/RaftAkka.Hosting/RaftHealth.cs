using Akka.Actor;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Options;
using RaftAkka.Hosting.Health;
using RaftAkka.Hosting.Runtime;
using RaftAkka.Hosting.Systems;

namespace RaftAkka.Hosting;

/// <summary>Adds the health checks of a hosted server.</summary>
public static class RaftHealth
{
    /// <summary>
    /// Adds two checks of the servers in this application, however they are hosted. <c>raft-live</c>, with the tag
    /// <c>live</c>, is unhealthy once a server has failed: only a restart of the application helps then.
    /// <c>raft-ready</c>, with the tag <c>ready</c>, is healthy while each server has contact with a leader and has
    /// applied everything that the cluster has committed. It is degraded while a server's status shows a problem of
    /// its own, such as failing backups or a certificate near its end.
    /// </summary>
    /// <param name="checks">The application's health checks.</param>
    /// <param name="group">
    /// The name in <c>AddRaft</c>, or otherwise a server's group, which then begins the names of the checks:
    /// <c>orders-live</c>. Default: the server without a name, or else all servers of the actor system.
    /// </param>
    /// <returns>The same health checks.</returns>
    public static IHealthChecksBuilder AddRaft(this IHealthChecksBuilder checks, string group = "")
    {
        ArgumentNullException.ThrowIfNull(checks);
        ArgumentNullException.ThrowIfNull(group);
        var prefix = group == Options.DefaultName ? "raft" : group;
        return checks
            .Add(new HealthCheckRegistration($"{prefix}-live", provider => new LiveCheck(provider, group), null, ["live"]))
            .Add(new HealthCheckRegistration($"{prefix}-ready", provider => new ReadyCheck(provider, group), null, ["ready"]));
    }

    /// <summary>Finds the servers that a check is about.</summary>
    private abstract class ServersCheck(IServiceProvider provider, string group) : IHealthCheck
    {
        protected const string OnlyClient = "This instance is a client, and hosts no server.";

        public async Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken)
        {
            var failure = context.Registration.FailureStatus;
            var hosted = provider.GetKeyedService<HostedServer>(group);
            var system = hosted is null ? provider.GetService<ActorSystem>() : null;
            hosted ??= system is null ? null : NodeRuntime.Of(system).Groups.FindHosted(group);
            if (hosted is { Group: null }) return BeforeStart($"Server {hosted.Settings.Server}", failure);

            var runtime = system is null ? null : NodeRuntime.Of(system);
            HostedGroup[] servers = hosted?.Group is { } only
                ? [only]
                : [.. runtime?.Servers.Where(server => IsAsked(server.Settings.Group.Value)) ?? []];
            if (servers.Length > 0) return await CheckAsync(servers, failure, cancellationToken).ConfigureAwait(false);

            // The copies beyond an application's list of servers run the same code as the others.
            return runtime?.Health.ReportOfClients(IsAsked) is { } clients
                ? OfClients(clients)
                : new HealthCheckResult(
                    failure,
                    $"No server of the Raft group \"{(group is "" ? "raft" : group)}\" has started. The check needs one of "
                    + "AddRaft, WithRaft, WithRaftInSharedSystem, WithRaftPersistence or WithRaftCluster.");
        }

        // The servers of one node have the same id.
        protected static string NameOf(HostedGroup server, HostedGroup[] all) =>
            all.Length == 1 ? $"Server {server.Settings.Server}" : server.Health.Name;

        protected abstract HealthCheckResult BeforeStart(string name, HealthStatus failure);

        protected abstract HealthCheckResult OfClients(ProblemReport report);

        protected abstract Task<HealthCheckResult> CheckAsync(HostedGroup[] servers, HealthStatus failure, CancellationToken stop);

        private bool IsAsked(string name) => group is "" || name == group;
    }

    private sealed class LiveCheck(IServiceProvider provider, string group) : ServersCheck(provider, group)
    {
        protected override HealthCheckResult BeforeStart(string name, HealthStatus failure) =>
            HealthCheckResult.Healthy($"{name} has not started yet.");

        protected override HealthCheckResult OfClients(ProblemReport report) => HealthCheckResult.Healthy(OnlyClient);

        protected override Task<HealthCheckResult> CheckAsync(HostedGroup[] servers, HealthStatus failure, CancellationToken stop)
        {
            if (Array.Find(servers, server => server.Failure is not null) is { Failure: { } cause } failed)
                return Task.FromResult(new HealthCheckResult(
                    failure, $"{NameOf(failed, servers)} has failed: {cause.Message} Restart the application.", cause));

            return Task.FromResult(HealthCheckResult.Healthy(string.Join(' ', servers.Select(server => server.IsStopped
                ? $"The application has stopped server {server.Settings.Server}."
                : $"{NameOf(server, servers)} runs."))));
        }
    }

    private sealed class ReadyCheck(IServiceProvider provider, string group) : ServersCheck(provider, group)
    {
        protected override HealthCheckResult BeforeStart(string name, HealthStatus failure) =>
            new(failure, $"{name} is not ready: it has not started yet.");

        protected override HealthCheckResult OfClients(ProblemReport report) => report.ToResult(OnlyClient);

        protected override async Task<HealthCheckResult> CheckAsync(HostedGroup[] servers, HealthStatus failure, CancellationToken stop)
        {
            var reports = await Task.WhenAll(servers.Select(server => server.Health.ReportAsync(stop))).ConfigureAwait(false);
            var problems = servers.SelectMany((server, at) =>
                reports[at].Problems.Select(problem => GroupHealth.About(NameOf(server, servers), problem)));
            var whenReady = servers.Select(server =>
                $"{NameOf(server, servers)} has applied everything that is committed. {server.View.Leader?.Value ?? "no server"} leads.");
            return new ProblemReport(problems).ToResult(string.Join(' ', whenReady), failure);
        }
    }
}
