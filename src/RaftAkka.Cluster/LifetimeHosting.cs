using Akka.Actor;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using RaftAkka.Cluster.Groups;
using RaftAkka.Cluster.Lifetime;
using RaftAkka.Hosting.Runtime;
using RaftAkka.Hosting.Systems;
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
            .WithExtension<SignalProvider>()
            .WithStart((system, _) => OrderStop(system))
            .WithHealthCheck("raft-cluster", (system, _, stop) => CheckHealthAsync(system, stop));
    }

    // The delay lets load balancers notice the stop. That is useless for a node that they have never seen
    // ready, and for the only member, whose requests no other copy could take.
    private static void OrderStop(ActorSystem system)
    {
        var delay = StopDelayOf(system);
        var health = NodeRuntime.Of(system).Health;
        HostStop.Order(system, () => health.WasReady && HasOtherMembers() ? delay : default);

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
        var report = await Readiness.ReportAsync(system, stop).ConfigureAwait(false);
        return report.ToResult("This node is a member of the Akka cluster.");
    }

    // An extension starts earlier than any action of the builder.
    private sealed class SignalProvider : ExtensionIdProvider<SignalDuringStart>
    {
        public override SignalDuringStart CreateExtension(ExtendedActorSystem system) => new(
            system, ApplicationSystem.ServicesOf(system).GetService<IHostApplicationLifetime>(),
            StopDelayOf(system));
    }
}
