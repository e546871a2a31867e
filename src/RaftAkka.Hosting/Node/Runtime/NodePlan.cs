using System.Collections.Immutable;
using Akka.Actor;
using Akka.Configuration;
using Akka.DependencyInjection;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using RaftAkka.Hosting.Plans;
using RaftAkka.Hosting.Systems;
using RaftAkka.Settings;

namespace RaftAkka.Hosting.Runtime;

/// <summary>
/// The servers of a node, as one call knows them before it starts any of its own. A sibling that has started
/// is not planned again. A later call makes its own plan, because the application's code runs in between, and
/// may write that call's file or change its options.
/// </summary>
internal sealed class NodePlan
{
    private readonly ImmutableArray<RaftNodeSettings> _servers;

    private NodePlan(IEnumerable<RaftNodeSettings> servers) => _servers = [.. servers];

    /// <summary>For a server of <c>AddRaft</c>, which may start before the actor system exists.</summary>
    public static NodePlan OfService(DeclaredGroups call, RaftNodeSettings own, IServiceProvider services)
    {
        call.OnStarting(services, [own]);
        if (!NeedsOthers(own)) return new([own]);

        var builder = services.GetService<AkkaConfigurationBuilder>();
        var hocon = (builder?.Configuration.GetOrElse(Config.Empty) ?? Config.Empty)
            .WithFallback(ConfigurationFactory.Default());
        return WithOthers([own], services, hocon, new ConfigFiles());
    }

    /// <summary>For a server that a start action of Akka.Hosting starts.</summary>
    public static NodePlan OfAction(
        DeclaredGroups call, RaftNodeSettings own, ActorSystem system, ConfigFiles files)
    {
        if (ServicesOf(system) is not { } services) return new([own]);

        call.OnStarting(services, [own]);
        return NeedsOthers(own) ? WithOthers([own], services, system.Settings.Config, files) : new([own]);
    }

    /// <summary>For a journal and the group beside it, which also start without any call.</summary>
    public static NodePlan OfJournal(
        string pluginId, IEnumerable<ServerPlan?> plans, ActorSystem system, ConfigFiles files)
    {
        RaftNodeSettings[] own = [.. plans.OfType<ServerPlan>().Select(plan => plan.Settings)];
        if (!own.Any(NeedsOthers) || ServicesOf(system) is not { } services) return new(own);

        var calls = DeclaredGroups.AreFor(system) ? DeclaredGroups.AllOf(services) : [];
        foreach (var call in calls.Where(call => call.JournalPluginId == pluginId))
            call.OnStarting(services, own);
        return WithOthers(own, services, system.Settings.Config, files);
    }

    /// <summary>A server's settings, with the groups that are restored together with it.</summary>
    public RaftNodeSettings WithSiblings(RaftNodeSettings server) => SiblingGroup.AddTo(server, _servers);

    // Only a restore needs the other calls' servers, and asking for them runs the application's code.
    private static bool NeedsOthers(RaftNodeSettings server) => server.BackupTarget is not null;

    private static NodePlan WithOthers(
        RaftNodeSettings[] own, IServiceProvider services, Config hocon, ConfigFiles files)
    {
        var calls = DeclaredGroups.AllOf(services);
        return new(own.Union(calls.SelectMany(call => call.Servers(services, hocon, files))));
    }

    private static IServiceProvider? ServicesOf(ActorSystem system) =>
        system.Settings.Setup.Get<DependencyResolverSetup>().HasValue
            ? ApplicationSystem.ServicesOf(system)
            : null;
}
