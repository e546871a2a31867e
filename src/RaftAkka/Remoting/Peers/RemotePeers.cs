using System.Collections.Concurrent;
using Akka.Actor;
using RaftAkka.Hosts;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Wire;

namespace RaftAkka.Peers;

/// <summary>
/// Sends messages to the other servers over Akka.Remote. The actor paths contain no incarnation id, so
/// messages also reach a peer that has restarted at the same address.
/// </summary>
internal sealed class RemotePeers(ActorSystem system, GroupName group) : IPeers
{
    // The server updates this dictionary while the snapshot senders read it.
    private readonly ConcurrentDictionary<ServerId, Place> _servers = [];
    private readonly BusyLinks _busy = RaftHost.Of(system).BusyLinks;
    private readonly TimeSpan _startedAt = system.Scheduler.MonotonicClock;

    public bool IsCongested => _busy.IsCongested;

    public void Tell(ServerId peer, IPeerMessage message, IActorRef sender)
    {
        if (_servers.TryGetValue(peer, out var place)) place.Server.Tell(message, sender);
    }

    public void TellAt(string address, IPeerMessage message, IActorRef sender) =>
        ServerAt(MemberAddresses.ToAkka(address, system.Name)).Tell(message, sender);

    public void Reconnect(string address)
    {
        // The groups of an actor system share its connections.
        var place = MemberAddresses.ToAkka(address, system.Name);
        var hasAnswered = RaftHost.Of(system).PeerAnswers.TryGetValue(address, out var answeredAt)
            && system.Scheduler.MonotonicClock - answeredAt < PeerLinks.DisconnectAfter;
        if (!hasAnswered && !_busy.Contains(place)) PeerLinks.Disconnect(system, place);
    }

    public bool IsBusy(ServerId peer) => _servers.TryGetValue(peer, out var place) && _busy.Contains(place.Address);

    public bool IsSilent(string address)
    {
        var before = system.Scheduler.MonotonicClock - PeerLinks.LostAfter;
        return _startedAt <= before && RaftHost.Of(system).PeerAnswers.GetValueOrDefault(address) <= before;
    }

    public TimeSpan RoundTripTo(ServerId peer) =>
        _servers.TryGetValue(peer, out var place) ? _busy.RoundTripTo(place.Address) : TimeSpan.Zero;

    public void SetAddress(ServerId peer, string address)
    {
        var place = MemberAddresses.ToAkka(address, system.Name);
        if (!_servers.TryGetValue(peer, out var known) || !known.Address.Equals(place))
            _servers[peer] = new Place(place, ServerAt(place));
    }

    public void Forget(ServerId peer) => _servers.TryRemove(peer, out _);

    public bool IsAt(string address, IActorRef sender) =>
        MemberAddresses.IsAt(sender.Path.Address, address, system.Name);

    public void Answer(IActorRef sender, IPeerMessage message, IActorRef self)
    {
        if (sender.Path.Address.HasGlobalScope) ServerAt(sender.Path.Address).Tell(message, self);
    }

    // Resolves a path without an incarnation id.
    private IActorRef ServerAt(Address address)
    {
        var path = MemberAddresses.NodeAt(address, group) / MemberAddresses.ServerName;
        return ((ExtendedActorSystem)system).Provider.ResolveActorRef(path.ToSerializationFormat());
    }

    private sealed record Place(Address Address, IActorRef Server);
}
