using RaftAkka.Cluster.Aggregates.Requests;

namespace RaftAkka.Cluster.Aggregates.Routing;

/// <summary>What this instance has found out about a shard's home.</summary>
internal abstract record ShardHome;

/// <summary>Akka sends the shard's messages to an instance whose connection is open.</summary>
internal sealed record ConnectedHome(string Instance) : ShardHome;

/// <summary>No connected instance runs the shard, and the connection to <c>Instance</c> has closed.</summary>
internal sealed record ClosedHome(string Instance) : ShardHome;

/// <summary>
/// The shard is working, but its coordinator cannot tell where it is, or is stuck trying to move it.
/// </summary>
/// <param name="Shard">The path of the shard's actor, which is used like a stand-in.</param>
internal sealed record UntoldHome(string Shard) : ShardHome;

/// <summary>The shard exists, but takes no requests. Its handlers may be ending before a move.</summary>
internal sealed record DrainingHome : ShardHome;

/// <summary>No instance that answers has the shard.</summary>
internal sealed record NoHome : ShardHome;

/// <summary>An instance that can stand in for a class's shards.</summary>
/// <param name="Instance">The path of its stand-in.</param>
/// <param name="Answers">False if it is silent, but its connection is open.</param>
internal sealed record StandIn(string Instance, bool Answers);

/// <summary>
/// Carries messages from this instance to the shards of one class. The simulator has its own. Each member
/// returns at once and never throws, and a message arrives at most once.
/// </summary>
internal interface IShardNetwork
{
    bool AreAllReachable { get; }

    /// <summary>
    /// The outcome of every attempt while this instance must not make calls; otherwise null.
    /// </summary>
    Outcome? Refusal { get; }

    /// <summary>False while a probe would delay the stop of this instance.</summary>
    bool CanProbe { get; }

    /// <summary>Sends to the stand-in if one is given, otherwise to the shard's home.</summary>
    void Send(int shard, AggregateRequest request, string? standIn);

    /// <inheritdoc cref="Send(int, AggregateRequest, string?)"/>
    void Send(int shard, DueNotice notice, string? standIn);

    /// <summary>
    /// Asks whether a message has failed. Also returns false if no reply comes within a second.
    /// </summary>
    Task<bool> AwaitsRetryAsync(int shard, DueNotice message, string? standIn);

    /// <summary>
    /// Sends a liveness probe to a shard's home, which replies even if its handlers are slow. The reply goes
    /// to <see cref="ShardRouter.OnProbeAnswered"/>.
    /// </summary>
    void Probe(int shard);

    /// <returns>Null if this instance's region does not answer.</returns>
    Task<ShardHome?> FindHomeAsync(int shard);

    Task<IReadOnlyList<StandIn>> FindStandInsAsync(TimeSpan timeout);

    /// <returns>Why shards get no home, and what to do about it; null unless that is proven.</returns>
    Task<string?> FindCauseAsync();
}
