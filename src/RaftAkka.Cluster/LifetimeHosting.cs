using Akka.Actor;
using Akka.Hosting;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using RaftAkka.Cluster.Groups;
using RaftAkka.Cluster.Lifetime;
using RaftAkka.Hosting.Runtime;
using RaftAkka.Settings;

namespace RaftAkka.Cluster;

/// <summary>Adds a node's readiness and the order of its stop to a host.</summary>
internal static class LifetimeHosting
{
    private static readonly TimeSpan StopDelayMax = TimeSpan.FromHours(1);

    public static AkkaConfigurationBuilder WithLifetime(this AkkaConfigurationBuilder builder)
    {
        const string lastPhase = CoordinatedShutdown.PhaseActorSystemTerminate;
        var phase = $"akka.coordinated-shutdown.phases.{lastPhase}";
        return builder
            .AddHocon(HostStop.Settings, HoconAddMode.Append)
            .AddHocon(ConfigSections.Part(RaftCluster.DefaultConfiguration(), phase), HoconAddMode.Append)
            .WithStart((system, _) => OrderStop(system))
            .WithHealthCheck("raft-cluster", (system, _, stop) => CheckHealthAsync(system, stop));
    }

    // The delay lets load balancers notice the stop. That is useless for a node that they have never seen
    // ready, and for the only member, whose requests no other copy could take.
    private static void OrderStop(ActorSystem system)
    {
        var delay = StopDelayOf(system);
        HostStop.Order(system, () => Readiness.Of(system).WasReady && HasOtherMembers() ? delay : default);

        bool HasOtherMembers() => Akka.Cluster.Cluster.Get(system).State.Members.Count > 1;
    }

    private static TimeSpan StopDelayOf(ActorSystem system)
    {
        var mistakes = new List<string>();
        var byDefault = RaftCluster.DefaultConfiguration().GetConfig(ClusterPlan.Section);
        var delay = new SettingReader(system.Settings.Config.GetValue(ClusterPlan.Section), "raft", mistakes)
            .Duration(ClusterPlan.StopDelay, byDefault.GetTimeSpan(ClusterPlan.StopDelay));
        if (delay < TimeSpan.Zero || delay > StopDelayMax)
            mistakes.Add($"raft.{ClusterPlan.StopDelay} is {delay.TotalSeconds} s; expected 0 s to 1 h.");
        SettingRules.Require(ClusterPlan.Owner, mistakes);
        return delay;
    }

    private static async Task<HealthCheckResult> CheckHealthAsync(ActorSystem system, CancellationToken stop)
    {
        var problem = await Readiness.Of(system).FindProblemAsync(FindServerProblemAsync)
            .ConfigureAwait(false);
        if (problem is not null) return HealthCheckResult.Unhealthy(problem);

        // Only degraded, because the node serves as well without backups.
        var backups = system.HasExtension<RaftCluster>()
            ? await RaftCluster.Get(system).BackupProblemsAsync(stop).ConfigureAwait(false)
            : [];
        return new HealthCheckResult(
            backups.Length > 0 ? HealthStatus.Degraded : HealthStatus.Healthy,
            string.Join(' ', backups.Prepend("This node is a member of the Akka cluster.")));

        Task<string?> FindServerProblemAsync() => system.HasExtension<RaftCluster>()
            ? RaftCluster.Get(system).FindProblemAsync(stop)
            : Task.FromResult<string?>(null);
    }
}
