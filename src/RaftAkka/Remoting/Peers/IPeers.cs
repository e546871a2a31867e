using Akka.Actor;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Peers;

namespace RaftAkka.Peers;

/// <summary>Sends messages to other servers. A server uses nothing else to reach them.</summary>
internal interface IPeers
{
    /// <summary>Sends a message that may be lost. Never throws and never blocks.</summary>
    void Tell(ServerId peer, IPeerMessage message, IActorRef sender);

    /// <summary>Likewise, to whichever server has an address.</summary>
    void TellAt(string address, IPeerMessage message, IActorRef sender)
    {
    }

    /// <summary>Closes the connections with an address, unless something else shows that they work.</summary>
    void Reconnect(string address)
    {
    }

    /// <summary>Whether messages from or to a server wait behind bytes that keep moving.</summary>
    bool IsBusy(ServerId peer) => false;

    /// <summary>Whether the regular probes of a member's address have long gone unanswered.</summary>
    bool IsSilent(string address) => false;

    /// <summary>Whether any connection of this server is busy, also a client's. All of them share its link.</summary>
    bool IsCongested => false;

    /// <summary>The round trip that TCP has measured on the connection to a server; zero if it is unknown.</summary>
    TimeSpan RoundTripTo(ServerId peer) => TimeSpan.Zero;

    /// <summary>Sets the address to which messages for a server go.</summary>
    void SetAddress(ServerId peer, string address);

    /// <summary>Forgets a server's address. Later messages to the server are lost.</summary>
    void Forget(ServerId peer);

    /// <summary>Whether a message comes from an address, regardless of how the address is written.</summary>
    bool IsAt(string address, IActorRef sender);

    /// <summary>
    /// Answers one message at its sender's address, without storing the address. Like <see cref="Tell"/> the
    /// answer may be lost.
    /// </summary>
    void Answer(IActorRef sender, IPeerMessage message, IActorRef self);
}
