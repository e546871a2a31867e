using Akka.Actor;
using RaftAkka.AkkaInternals;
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
    /// Whether an actor is an entity, or below one, as behind a <c>BackoffSupervisor</c>. The coordinator and
    /// the stores of remembered entities have such paths, too, but are Akka's own.
    /// </summary>
    public bool IsWithinEntity(LocalCell actor) =>
        actor.Self.Path.Depth >= EntityDepth && IsBelowGuardian(actor.Self.Path)
        && actor.Props.Type.Namespace?.StartsWith("Akka.Cluster.Sharding", StringComparison.Ordinal) != true;

    /// <summary>Finds an entity that runs on this node, without a message.</summary>
    public IActorRef? FindEntity(ExtendedActorSystem system, string shardType, string entityId)
    {
        var sharding = ActorTree.ChildOf(ActorTree.SystemGuardianOf(system), _guardian);
        return ActorTree.ChildrenOf(ActorTree.ChildOf(sharding, Uri.EscapeDataString(shardType)))
            .Select(shard => ActorTree.ChildOf(shard, Uri.EscapeDataString(entityId)))
            .FirstOrDefault(entity => entity is not null);
    }
}
