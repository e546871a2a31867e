using RaftAkka.Persistence.Headers;

namespace RaftAkka.Cluster.Aggregates.Values;

/// <summary>The function that the application has passed to <c>AddEventHeaders</c>.</summary>
/// <param name="Read">Call it in the async context of a command's caller.</param>
internal sealed record HeaderSource(Func<EventHeaders?> Read);
