using Akka.Actor;
using RaftAkka.Peers;

namespace RaftAkka.Tests.Support;

/// <summary>The peers of a server that runs alone.</summary>
internal sealed class NoPeers : IPeers
{
    public void Tell(ServerId peer, IPeerMessage message, IActorRef sender)
    {
    }

    public void SetAddress(ServerId peer, string address)
    {
    }

    public void Forget(ServerId peer)
    {
    }

    public bool IsAt(string address, IActorRef sender) => true;

    public void Answer(IActorRef sender, IPeerMessage message, IActorRef self)
    {
    }
}
