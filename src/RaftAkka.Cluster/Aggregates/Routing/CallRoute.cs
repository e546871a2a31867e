using RaftAkka.Cluster.Aggregates.Calling;

namespace RaftAkka.Cluster.Aggregates.Routing;

/// <summary>The destination of a call's last attempt to reach a shard.</summary>
internal abstract record CallRoute(ShardRoute Shard) : ICallRoute
{
    public string? Problem => Shard.Problem;

    public virtual void OnReply()
    {
    }
}

internal sealed record AtHome(ShardRoute Shard) : CallRoute(Shard)
{
    public override void OnReply() => Shard.Home.OnReply();
}

internal sealed record AtStandIn(ShardRoute Shard, string Instance) : CallRoute(Shard);

/// <summary>The call waits at this instance, for an earlier command of its id.</summary>
internal sealed record HeldBack(ShardRoute Shard) : CallRoute(Shard);
