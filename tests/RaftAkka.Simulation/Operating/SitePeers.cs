using Akka.Actor;
using RaftAkka.Peers;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.TestKit.Engine;
using RaftAkka.TestKit.Worlds;

namespace RaftAkka.Simulation.Operating;

/// <summary>A server's way to any machine of the data center.</summary>
internal sealed class SitePeers(SiteMachine own, Host host) : IPeers
{
    private readonly Dictionary<ServerId, string> _addresses = [];

    private DataCenter Center => own.Site.Center;

    private World World => Center.World;

    public void Tell(ServerId peer, IPeerMessage message, IActorRef sender)
    {
        if (_addresses.TryGetValue(peer, out var address)) TellAt(address, message, sender);
    }

    public void TellAt(string address, IPeerMessage message, IActorRef sender)
    {
        if (!host.IsAlive || Center.At(address) is not { } to) return;

        // A copy does ask the members in its log for votes.
        World.Violations.Require(
            message is not AskToJoin || to.Site == own.Site, OperatorPromises.CopyIsApart,
            $"{own.Name} asks {to.Name} for a place");
        World.Remoting.Send(host, to.Name, () => to.Receiver(MemberAddresses.ServerName), message, sender);
    }

    // The real probes need ten seconds to notice this.
    public bool IsSilent(string address) =>
        Center.At(address) is not { Host: not null } other || World.Network.IsCut(own.Name, other.Name);

    public void SetAddress(ServerId peer, string address) => _addresses[peer] = address;

    public void Forget(ServerId peer) => _addresses.Remove(peer);

    public bool IsAt(string address, IActorRef sender) =>
        MemberAddresses.IsAt(sender.Path.Address, address, HostConfig.SystemName);

    public void Answer(IActorRef sender, IPeerMessage message, IActorRef self)
    {
        if (sender.Path.Address.Host is { } machine) TellAt(World.AddressAt(machine), message, self);
    }
}
