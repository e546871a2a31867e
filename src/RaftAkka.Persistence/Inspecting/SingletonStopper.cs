using Akka.Actor;
using Akka.Configuration;
using RaftAkka.Persistence.Entities;

namespace RaftAkka.Persistence.Inspecting;

/// <summary>
/// An inspected node may form a cluster of its own, beside the real one. This stops the actors that would
/// start its singletons and sharded daemons, before their first message. The coordinators of Cluster Sharding
/// stay, so that the start can call entities, unless another plugin could give them real data.
/// </summary>
internal sealed class SingletonStopper : ActorProducerPluginBase
{
    // This package does not reference Akka.Cluster.
    private const string SingletonManager = "Akka.Cluster.Tools.Singleton.ClusterSingletonManager";

    private const string DaemonPrefix = "sharded-daemon-process-";

    public override bool CanBeAppliedTo(Type actorType) => actorType.FullName == SingletonManager;

    public override void AfterIncarnated(ActorBase actor, IActorContext context)
    {
        var (settings, path) = (context.System.Settings, context.Self.Path);
        var coordinatesEntities = new ShardingPaths(settings).IsBelowGuardian(path)
            && !path.Name.StartsWith(DaemonPrefix, StringComparison.Ordinal);
        var hasRealData = HasOtherPlugin(settings.Config, "akka.persistence.journal")
            || HasOtherPlugin(settings.Config, "akka.persistence.snapshot-store");
        if (!coordinatesEntities || hasRealData) context.Stop(context.Self);
    }

    // Akka's own plugins always have a section, so they count only as the default plugin.
    private static bool HasOtherPlugin(Config config, string kind)
    {
        var ofAkka = Akka.Persistence.Persistence.DefaultConfig();
        return config.GetConfig(kind).AsEnumerable()
            .Where(section => section.Value.IsObject())
            .Select(section => $"{kind}.{section.Key}")
            .Where(plugin => !ofAkka.HasPath(plugin))
            .Append(config.GetString($"{kind}.plugin", ofAkka.GetString($"{kind}.plugin")))
            .Select(plugin => Type.GetType(config.GetString($"{plugin}.class", "")))
            .Any(type => type?.Assembly != typeof(SingletonStopper).Assembly);
    }
}
