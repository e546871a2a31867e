using RaftAkka.Cluster.Aggregates.Requests;

namespace RaftAkka.Cluster.Aggregates.Routing;

/// <summary>The instance that Akka has given a shard.</summary>
/// <param name="Instance">Its address.</param>
/// <param name="IsClosed">Whether its connection has closed, and it has not answered since.</param>
internal sealed record ShardHome(string Instance, bool IsClosed);

/// <summary>An instance that can stand in for a class's shards.</summary>
/// <param name="Instance">Its address.</param>
/// <param name="Answers">False if it is silent, but its connection is open.</param>
internal sealed record StandIn(string Instance, bool Answers);

/// <summary>
/// The way from this instance to the shards of one class. The simulator has its own. Each member returns at
/// once and never throws, and a message arrives at most once.
/// </summary>
internal interface IShardNetwork
{
    bool AreAllReachable { get; }

    /// <summary>Sends to a shard's home, or else to the stand-in at an instance.</summary>
    void Send(int shard, AggregateRequest request, string? standIn);

    /// <inheritdoc cref="Send(int, AggregateRequest, string?)"/>
    void Send(int shard, DueNotice notice, string? standIn);

    /// <summary>Asks whether a message has failed. False also without an answer within a second.</summary>
    Task<bool> AwaitsRetryAsync(int shard, DueNotice message, string? standIn);

    /// <summary>
    /// Asks a shard's home for a sign of life, which it gives however slow its handlers are. The answer goes
    /// to <see cref="ShardRouter.OnProbeAnswered"/>.
    /// </summary>
    void Probe(int shard);

    /// <returns>Null if this instance knows no home, or is the home itself.</returns>
    Task<ShardHome?> FindHomeAsync(int shard);

    Task<IReadOnlyList<StandIn>> FindStandInsAsync(TimeSpan timeout);

    /// <summary>
    /// Names a proven reason for which shards get no home, with its cure; null without one.
    /// </summary>
    Task<string?> FindCauseAsync();
}
