using Akka.Actor;
using RaftAkka.Cluster.Aggregates.Calling;
using RaftAkka.Cluster.Aggregates.Deciding;

namespace RaftAkka.Cluster.Aggregates.Sharding;

/// <summary>What the client of a class needs, whether or not this process hosts shards.</summary>
internal interface IAggregateAccess
{
    ActorSystem System { get; }

    EngineServices Services { get; }

    AggregateCaller Caller { get; }
}
