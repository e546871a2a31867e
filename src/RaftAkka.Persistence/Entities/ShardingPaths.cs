using Akka.Actor;
using RaftAkka.Persistence.AkkaInternals;
using AkkaSettings = Akka.Actor.Settings;

namespace RaftAkka.Persistence.Entities;

/// <summary>Recognizes the actors of Cluster Sharding: <c>/system/sharding/REGION/SHARD/ENTITY</c>.</summary>
internal sealed class ShardingPaths(AkkaSettings settings)
{
    private const int RegionDepth = 3;
    private const int EntityDepth = 5;

    private readonly string _guardian =
        settings.Config.GetString("akka.cluster.sharding.guardian-name", "sharding");

    public bool IsBelowGuardian(ActorPath path) =>
        path.Elements is ["system", var name, ..] && name == _guardian;

    public bool IsRegion(ActorPath path) => path.Depth == RegionDepth && IsBelowGuardian(path);

    public bool IsEntity(ActorPath path) => path.Depth == EntityDepth && IsBelowGuardian(path);

    /// <summary>
    /// Whether an actor belongs to Akka itself: a coordinator, or a store of remembered entities.
    /// </summary>
    public bool IsOfAkka(LocalCell actor) => IsBelowGuardian(actor.Self.Path)
        && (actor.Self.Path.Depth < EntityDepth || actor.Props.Type.Namespace
            ?.StartsWith("Akka.Cluster.Sharding", StringComparison.Ordinal) == true);
}
