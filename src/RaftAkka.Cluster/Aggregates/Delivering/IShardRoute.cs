using RaftAkka.Cluster.Aggregates.Requests;

namespace RaftAkka.Cluster.Aggregates.Delivering;

/// <summary>The way from this instance to the shards of one class. The simulator has its own.</summary>
internal interface IShardRoute
{
    /// <summary>False before this instance has joined its cluster, and while its settings clash.</summary>
    bool IsOpen { get; }

    /// <summary>Sends a notice at most once. It returns at once, and never throws.</summary>
    void Notify(DueNotice notice);

    /// <summary>
    /// Asks the aggregate of a notice whether that message has failed, and is not running again.
    /// </summary>
    /// <returns>False also if no answer comes within a second.</returns>
    Task<bool> AwaitsRetryAsync(DueNotice message);
}
