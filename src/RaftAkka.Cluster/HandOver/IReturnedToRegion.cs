using Akka.Event;

namespace RaftAkka.Cluster.HandOver;

/// <summary>
/// A message whose sender would repeat it later anyway. If a region drops it while its shard moves,
/// <see cref="DroppedRequests"/> returns it at once.
/// </summary>
internal interface IReturnedToRegion : IDeadLetterSuppression;
