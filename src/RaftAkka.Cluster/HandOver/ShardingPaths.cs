using Akka.Actor;
using AkkaSettings = Akka.Actor.Settings;

namespace RaftAkka.Cluster.HandOver;

/// <summary>Recognizes the actors of Cluster Sharding: <c>/system/sharding/REGION/SHARD/ENTITY</c>.</summary>
internal sealed class ShardingPaths(AkkaSettings settings)
{
    private const int RegionDepth = 3;
    private const int EntityDepth = 5;

    private readonly string _guardian =
        settings.Config.GetString("akka.cluster.sharding.guardian-name", "sharding");

    public bool IsRegion(ActorPath path) => path.Depth == RegionDepth && IsBelowGuardian(path);

    public bool IsEntity(ActorPath path) => path.Depth == EntityDepth && IsBelowGuardian(path);

    private bool IsBelowGuardian(ActorPath path) =>
        path.Elements is ["system", var name, ..] && name == _guardian;
}
