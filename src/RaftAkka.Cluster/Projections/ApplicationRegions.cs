using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Hosting;

namespace RaftAkka.Cluster.Projections;

/// <summary>
/// Makes the application's shard regions start before those of projections. All regions of a role share one
/// replicator, which is durable only if the first region to start remembers its entities there.
/// </summary>
internal static class ApplicationRegions
{
    // The wait is limited, because a startup step may itself wait for a projection's output.
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(20);

    /// <summary>Makes the regions of projections wait until Akka.Hosting has started all actors.</summary>
    public static void StartFirst(AkkaConfigurationBuilder builder) =>
        builder.AddSetup(new HostStart()).AddStartup((system, _) => StopWaiting(system));

    /// <summary>Whether the regions of projections still have to wait.</summary>
    public static bool AreStarting(ActorSystem system) =>
        system.Settings.Setup.Get<HostStart>() is { HasValue: true, Value.HasEnded: false }
        && system.Uptime < WaitMax;

    public static void StopWaiting(ActorSystem system) =>
        system.Settings.Setup.Get<HostStart>().OnSuccess(start => start.HasEnded = true);

    private sealed class HostStart : Setup
    {
        public volatile bool HasEnded;
    }
}
