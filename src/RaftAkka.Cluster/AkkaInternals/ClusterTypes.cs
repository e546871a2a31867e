using Akka.Cluster;
using Akka.Cluster.Sharding;

namespace RaftAkka.Cluster.AkkaInternals;

/// <summary>Classes of Akka.Cluster and Cluster Sharding that we must recognize or create.</summary>
internal static class ClusterTypes
{
    /// <summary>The downing provider that <c>auto-down-unreachable-after</c> selects.</summary>
    public static Type AutoDowning => typeof(AutoDowning);

    /// <summary>The actor of a shard region, and of its proxy.</summary>
    public static Type Region => typeof(ShardRegion);

    /// <summary>The message with which a region starts a remembered entity.</summary>
    public static object StartOf(string entityId) => new ShardRegion.StartEntity(entityId);
}
