using Akka.Actor;
using Akka.Remote;
using RaftAkka.Hosts;
using RaftAkka.Protocol.Membership;

namespace RaftAkka.Peers;

/// <summary>Translates Akka.Remote's events into what they mean for the members.</summary>
internal static class TransportEvents
{
    // When a peer's process dies, its sockets close long before its heartbeats are missed.
    public static IEnumerable<PeerConnectionLost> Lost(
        DisassociatedEvent broken, IEnumerable<MemberAddress> members, ActorSystem system) =>
        At(broken.RemoteAddress, members, system).Select(member => new PeerConnectionLost(member.Server));

    public static IEnumerable<PeerUnreachable> Unreachable(
        AssociationErrorEvent failed, IEnumerable<MemberAddress> members, ActorSystem system) =>
        At(failed.RemoteAddress, failed.IsInbound ? [] : members, system)
            .Select(member => new PeerUnreachable(
                member.Server,
                RaftHost.Of(system).Dials.At(member.Address)?.Reason ?? PeerLinks.ReasonOf(failed.Cause)));

    private static IEnumerable<MemberAddress> At(
        Address address, IEnumerable<MemberAddress> members, ActorSystem system) =>
        members.Where(member => MemberAddresses.IsAt(address, member.Address, system.Name));
}
