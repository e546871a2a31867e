namespace RaftAkka.Cluster.Formation;

/// <summary>What the handling of broken links needs of a node, besides its membership.</summary>
internal interface ILinkedNode : IAkkaNode
{
    /// <summary>The members that do not answer this node's own heartbeats.</summary>
    IReadOnlySet<string> Missed { get; }

    /// <summary>Whether Raft servers of <c>WithRaftCluster</c> end with this node.</summary>
    bool HostsServer { get; }

    /// <summary>Whether its stop has begun, which includes the delay for load balancers.</summary>
    bool IsStopping { get; }

    /// <summary>Whether another node answers one message in time. This node need not have joined.</summary>
    Task<bool> ReachesAsync(string node);
}
