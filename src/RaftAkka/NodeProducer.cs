using Akka.Actor;
using RaftAkka.Settings;

namespace RaftAkka;

/// <summary>Creates a node. Props only find public constructors, and the node's is internal.</summary>
internal sealed class NodeProducer(RaftNodeSettings settings, Func<RaftNodeParts> parts)
    : IIndirectActorProducer
{
    public Type ActorType => typeof(RaftNode);

    public ActorBase Produce() => new RaftNode(settings, parts());

    public void Release(ActorBase actor)
    {
    }
}
