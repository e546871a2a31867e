using Akka.Actor;
using Akka.Configuration;
using RaftAkka.Hosting.Plans;
using RaftAkka.Hosting.Systems;
using RaftAkka.Persistence;
using RaftAkka.Settings;

namespace RaftAkka.Cluster.Groups;

/// <summary>The special settings of a node without a server list, which is only for development.</summary>
internal static class LoneNode
{
    /// <summary>
    /// Keeps Akka's circuit breaker from timing out a call before the journal's client does.
    /// </summary>
    public const string BreakerSettings =
        $"{RaftPersistence.JournalPluginId}.circuit-breaker.call-timeout = 65 minutes";

    // Long timeouts for debugging. Otherwise a write or a recovery that is paused at a breakpoint would time
    // out, and stop its actor.
    private const string DevelopmentSettings = $$"""
        {{RaftPersistence.JournalPluginId}} {
          client.timeout = 60 minutes
          session-timeout = 60 minutes
          recovery-event-timeout = 60 minutes
        }
        """;

    /// <summary>Returns the journal's defaults.</summary>
    /// <exception cref="RaftConfigurationException">The node is deployed.</exception>
    public static Config Prepare(ActorSystem system)
    {
        if (ApplicationEnvironment.IsDeployed(system))
            throw new RaftConfigurationException(ClusterPlan.Owner, [
                "The list of servers is missing, and the environment is "
                + $"{ApplicationEnvironment.NameOf(system)}. Each instance would keep a journal of its own. "
                + $"List the servers' addresses in {PlaceOfServers(system)}, and give them a secret. A "
                + "single instance lists itself, such as 127.0.0.1:4051, and keeps its data. For "
                + "development, set DOTNET_ENVIRONMENT=Development. In a test, add "
                + "WithExtension<JournalTestKitProvider>().",
            ]);

        // Skip the development defaults if there is a config file, because they would override its values.
        var file = system.Settings.Config.GetString($"{ClusterPlan.Section}.config-file");
        return ApplicationEnvironment.IsDevelopment(system) && string.IsNullOrEmpty(file)
            ? DevelopmentSettings
            : Config.Empty;
    }

    private static string PlaceOfServers(ActorSystem system) =>
        system.Settings.Setup.Get<SectionCheck>() is { HasValue: true } section
            ? $"{section.Value.Path}:Servers"
            : $"the call of WithRaftCluster, or in {ClusterPlan.Section}.servers";
}
