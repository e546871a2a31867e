using RaftAkka.Persistence.Headers;

namespace RaftAkka.Cluster.Aggregates.Values;

/// <summary>Where the commands of one instance get their headers.</summary>
/// <param name="Read">The application's function. Call it in the async context of a command's caller.</param>
/// <param name="FindObstacle">Why a command with headers must wait; null if it may be sent.</param>
internal sealed record HeaderSource(Func<EventHeaders?> Read, Func<string?> FindObstacle);
