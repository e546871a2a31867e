using Akka.Actor;
using Akka.Configuration;
using Akka.DependencyInjection;
using Akka.Event;
using Microsoft.Extensions.Hosting;
using RaftAkka.Persistence;
using RaftAkka.Telemetry;

namespace RaftAkka.Cluster.Groups;

/// <summary>What differs for a node without a list of servers, which is meant for development.</summary>
internal static class LoneNode
{
    /// <summary>Keeps Akka's breaker from ending a call before the journal's client does.</summary>
    public const string BreakerSettings =
        $"{RaftPersistence.JournalPluginId}.circuit-breaker.call-timeout = 65 minutes";

    // A write or a recovery that is under way at a breakpoint would time out, and stop its actor.
    private const string DevelopmentSettings = $$"""
        {{RaftPersistence.JournalPluginId}} {
          client.timeout = 60 minutes
          session-timeout = 60 minutes
          recovery-event-timeout = 60 minutes
        }
        """;

    /// <summary>Warns outside of development, and returns the journal's defaults.</summary>
    public static Config Prepare(ActorSystem system, ILoggingAdapter log)
    {
        if (!IsInDevelopment(system))
            log.Warning(
                LogId.SettingDoubtful,
                "This node has no list of servers, and its environment is {0}. Each instance that starts "
                + "like this is a cluster of its own, with its own journal. Give WithRaftCluster or "
                + "{1}.servers the list, even if it has only this node. For development, set "
                + "DOTNET_ENVIRONMENT={2}.",
                EnvironmentOf(system), ClusterPlan.Section, Environments.Development);

        // These defaults would hide the values of a file.
        var file = system.Settings.Config.GetString($"{ClusterPlan.Section}.config-file");
        return IsInDevelopment(system) && string.IsNullOrEmpty(file) ? DevelopmentSettings : Config.Empty;
    }

    public static bool IsInDevelopment(ActorSystem system) =>
        EnvironmentOf(system).Equals(Environments.Development, StringComparison.OrdinalIgnoreCase);

    private static string EnvironmentOf(ActorSystem system)
    {
        var host = system.Settings.Setup.Get<DependencyResolverSetup>().HasValue
            ? DependencyResolver.For(system).Resolver.GetService<IHostEnvironment>()
            : null;
        return host?.EnvironmentName ?? Environment.GetEnvironmentVariable("DOTNET_ENVIRONMENT")
            ?? Environment.GetEnvironmentVariable("ASPNETCORE_ENVIRONMENT") ?? Environments.Production;
    }
}
